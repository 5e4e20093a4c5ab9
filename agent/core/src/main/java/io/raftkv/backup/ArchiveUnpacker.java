package io.raftkv.backup;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Writes files of one verified archive, forced with their directories, and computes every digest again. */
final class ArchiveUnpacker implements ArchiveVisitor {
    private final Optional<BackupKey> key;
    private final VerifiedBackup backup;
    private final Function<BackupFileEntry, Optional<Path>> destinations;
    private final Map<String, BackupFileEntry> pending = new HashMap<>();
    private final FileTreeWriter files;

    /** @param destinations where a file goes; empty for one that is not wanted */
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

    /** @throws BackupInvalidException if the archive is no longer what was verified */
    void run(BackupProgress progress) throws IOException {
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

    /** What a link leads to is wanted under the name of its content. */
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
