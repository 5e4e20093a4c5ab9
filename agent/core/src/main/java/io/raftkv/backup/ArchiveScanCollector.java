package io.raftkv.backup;

import io.raftkv.disk.Disk;
import io.raftkv.disk.TemporaryDirectory;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the results of one pass over an archive: every file's size and digest, the snapshot manifests and the WAL
 * segments. Segments are spooled to a temporary directory because they must be verified together.
 */
final class ArchiveScanCollector implements Closeable {

    private static final long MANIFESTS_BYTES_MAX = 64L << 20;
    /**
     * The space kept free on the temporary directory's file system, regardless of the sizes that an archive declares.
     */
    private static final long RESERVE_BYTES = 256L << 20;

    private final Disk disk;
    private final Path archive;
    private final TemporaryDirectory spool;
    private final Map<String, ScannedArchiveFile> files = new TreeMap<>();
    private final Map<String, byte[]> manifests = new HashMap<>();
    private final Map<String, Path> spools = new HashMap<>();
    private final Map<String, String> links = new HashMap<>();
    private long manifestBytes;

    ArchiveScanCollector(Disk disk, Path archive) throws IOException {
        this.disk = disk;
        this.archive = archive;
        this.spool = TemporaryDirectory.create(disk, "raftkv-verify-");
    }

    Map<String, ScannedArchiveFile> files() {
        return files;
    }

    /** Returns the content of every {@code MANIFEST.json}, by path. */
    Map<String, byte[]> manifests() {
        return manifests;
    }

    /** Returns the spool directory for one archive directory's segments. It is empty if there are none. */
    Path segmentsOf(String directory) throws IOException {
        Path spooled = spools.get(directory);
        if (spooled == null) {
            spooled = Files.createDirectory(spool.path().resolve(String.valueOf(spools.size())));
            spools.put(directory, spooled);
        }
        return spooled;
    }

    ScannedArchiveFile scan(TarEntry entry, ArchiveEntryContent content) throws IOException {
        String name = entry.path().substring(entry.path().lastIndexOf('/') + 1);
        String sha256;
        if (name.equals(BackupManifest.FILE_NAME)) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            requireManifestSize(archive, entry);
            manifestBytes += entry.sizeBytes();
            if (manifestBytes > MANIFESTS_BYTES_MAX) {
                throw new BackupInvalidException(archive, "it has manifests of " + manifestBytes + " bytes");
            }
            sha256 = content.copyTo(bytes);
            manifests.put(entry.path(), bytes.toByteArray());
        } else if (BackupFileEntry.isSegment(name)) {
            sha256 = spool(entry, name, content);
        } else {
            sha256 = content.copyTo(OutputStream.nullOutputStream());
        }
        ScannedArchiveFile scannedArchiveFile = new ScannedArchiveFile(entry.sizeBytes(), sha256);
        files.put(entry.path(), scannedArchiveFile);
        return scannedArchiveFile;
    }

    /**
     * Records a hard link to a scanned file. A node hard-links state and snapshot files, but never its log.
     *
     * @throws BackupInvalidException if the link is a WAL segment, or is a manifest whose target is not
     */
    void link(String path, String target) throws BackupInvalidException {
        String name = path.substring(parent(path).length());
        byte[] manifest = manifests.get(target);
        if (BackupFileEntry.isSegment(name) || name.equals(BackupManifest.FILE_NAME) && manifest == null) {
            throw new BackupInvalidException(archive, path + " is a link to " + target);
        }
        if (name.equals(BackupManifest.FILE_NAME)) {
            manifests.put(path, manifest);
        }
        files.put(path, files.get(target));
        links.put(path, content(target));
    }

    /** Returns the path under which the archive stores a file's content. */
    String content(String path) {
        return links.getOrDefault(path, path);
    }

    private String spool(TarEntry entry, String name, ArchiveEntryContent content) throws IOException {
        long usable = disk.usableBytes(spool.path());
        if (usable - RESERVE_BYTES < entry.sizeBytes()) {
            throw new InsufficientSpaceException(spool.path(), entry.sizeBytes() + RESERVE_BYTES, usable);
        }
        try (OutputStream target =
                Files.newOutputStream(segmentsOf(parent(entry.path())).resolve(name))) {
            return content.copyTo(target);
        }
    }

    static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    @Override
    public void close() throws IOException {
        spool.close();
    }

    /** Limits a manifest's size, because manifests are read into memory. */
    static void requireManifestSize(Path archive, TarEntry manifest) throws BackupInvalidException {
        if (manifest.sizeBytes() > BackupManifestCodec.SIZE_BYTES_MAX) {
            throw new BackupInvalidException(archive, manifest.path() + " has " + manifest.sizeBytes() + " bytes");
        }
    }
}
