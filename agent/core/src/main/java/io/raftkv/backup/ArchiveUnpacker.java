package io.raftkv.backup;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Extracts files from one verified archive, rechecks their digests, and fsyncs the files and their directories. */
final class ArchiveUnpacker implements ArchiveVisitor {
    private final Optional<BackupKey> key;
    private final VerifiedBackup backup;
    private final Function<BackupFileEntry, Optional<Path>> destinations;
    private final Map<String, BackupFileEntry> pending = new HashMap<>();
    private final FileTreeWriter files;

    /**
     * Creates an unpacker.
     *
     * @param destinations maps each file to its destination, or to empty to skip the file
     */
    ArchiveUnpacker(
            Disk disk,
            Optional<BackupKey> key,
            VerifiedBackup backup,
            Function<BackupFileEntry, Optional<Path>> destinations) {
        this.key = key;
        this.backup = backup;
        this.destinations = destinations;
        this.files = new FileTreeWriter(disk);
        for (ArchivedFile file : backup.files()) {
            if (destinations.apply(file.entry()).isPresent()) {
                pending.put(file.pathInArchive(), file.entry());
            }
        }
    }

    /**
     * Extracts the selected files.
     *
     * @throws BackupInvalidException if the archive has changed since verification
     */
    void run(BackupProgressListener progress) throws IOException {
        try {
            new ArchiveReader(backup.archive(), key, progress).read(this);
        } finally {
            files.await();
        }
        if (!pending.isEmpty()) {
            throw changed(pending.keySet().iterator().next());
        }
        files.finish();
    }

    /** Skips a link in a plain tar archive. The file is selected by the name under which its content is stored. */
    @Override
    public boolean link(String path, String target) {
        return backup.manifest().isEmpty();
    }

    @Override
    public void file(TarEntry entry, ArchiveEntryContent content) throws IOException {
        BackupFileEntry file = pending.remove(entry.path());
        if (file == null) {
            return;
        }
        if (file.sizeBytes() != entry.sizeBytes()) {
            throw changed(entry.path());
        }
        try (OutputStream target = files.create(destinations.apply(file).orElseThrow())) {
            if (!content.copyTo(target).equals(file.sha256())) {
                throw changed(entry.path());
            }
        }
    }

    private BackupInvalidException changed(String path) {
        return new BackupInvalidException(backup.archive(), path + " changed after it was verified");
    }
}
