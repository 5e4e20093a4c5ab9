package io.raftkv.snapshot;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Checks that the files of a snapshot match its manifest. Files that the manifest does not name do not belong to it.
 */
public enum SnapshotVerification {
    /** Manifest, names and sizes: for snapshots that are only listed. */
    QUICK(0),
    /**
     * What a start builds on: SHA-256 of every file that RocksDB replaces or appends to, and of tables up to 1 GiB,
     * some seconds of reading. Damage in the tables beyond is found by RocksDB's checksum of each block when it is
     * read.
     */
    START(1L << 30),
    /** SHA-256 of every byte too: when it was published, received, or brought in by an operator. */
    FULL(Long.MAX_VALUE);

    private static final IntConsumer UNTHROTTLED = bytes -> {};
    private static final String TABLE_SUFFIX = ".sst";

    private final long digestedTableBytes;

    SnapshotVerification(long digestedTableBytes) {
        this.digestedTableBytes = digestedTableBytes;
    }

    /**
     * @return the manifest
     * @throws SnapshotInvalidException naming the first thing that is wrong
     */
    public SnapshotManifest verify(Disk disk, Path snapshot) throws IOException {
        SnapshotManifest manifest = ManifestFile.read(disk, snapshot);
        long remainingBytes = digestedTableBytes;
        for (SnapshotFileEntry entry : manifest.files()) {
            boolean table = entry.name().endsWith(TABLE_SUFFIX);
            verify(disk, snapshot, entry, table ? entry.sizeBytes() <= remainingBytes : this != QUICK, UNTHROTTLED);
            remainingBytes -= table ? Math.min(remainingBytes, entry.sizeBytes()) : 0;
        }
        return manifest;
    }

    /** Checks the size and SHA-256 of one file of a snapshot. */
    public static void verifyFile(Disk disk, Path snapshot, SnapshotFileEntry entry) throws IOException {
        verify(disk, snapshot, entry, true, UNTHROTTLED);
    }

    /** The same as a question. */
    public boolean isValid(Disk disk, Path snapshot) throws IOException {
        try {
            verify(disk, snapshot);
            return true;
        } catch (SnapshotInvalidException e) {
            return false;
        }
    }

    /**
     * Everything that is wrong with a snapshot, where {@link #verify} stops at the first.
     *
     * @return one text per file; empty for a whole snapshot
     * @throws IOException if a file cannot be read
     */
    public List<String> problems(Disk disk, Path snapshot) throws IOException {
        return problems(disk, snapshot, UNTHROTTLED);
    }

    /** @param throttle hears of each piece that was read, and may take its time */
    public List<String> problems(Disk disk, Path snapshot, IntConsumer throttle) throws IOException {
        List<String> problems = new ArrayList<>();
        try {
            for (SnapshotFileEntry entry : ManifestFile.read(disk, snapshot).files()) {
                try {
                    verify(disk, snapshot, entry, this == FULL, throttle);
                } catch (SnapshotInvalidException e) {
                    problems.add(e.reason());
                }
            }
        } catch (SnapshotInvalidException e) {
            problems.add(e.reason());
        }
        return problems;
    }

    private static void verify(Disk disk, Path snapshot, SnapshotFileEntry entry, boolean digest, IntConsumer throttle)
            throws IOException {
        Path file = snapshot.resolve(entry.name());
        if (!disk.exists(file) || disk.isDirectory(file)) {
            throw new SnapshotInvalidException(snapshot, "file " + entry.name() + " is missing");
        }
        long sizeBytes = sizeBytes(disk, file);
        if (sizeBytes != entry.sizeBytes()) {
            throw new SnapshotInvalidException(
                    snapshot, "file " + entry.name() + " has " + sizeBytes + " bytes instead of " + entry.sizeBytes());
        }
        if (digest && !FileDigest.sha256(disk, file, throttle).equals(entry.sha256())) {
            throw new SnapshotInvalidException(
                    snapshot, "file " + entry.name() + " is corrupt: its SHA-256 differs from the manifest");
        }
    }

    private static long sizeBytes(Disk disk, Path file) throws IOException {
        try (DiskFile opened = disk.openForReading(file)) {
            return opened.size();
        }
    }
}
