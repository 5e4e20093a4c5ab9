package io.raftkv.snapshot;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * The levels at which a snapshot's files are checked against its manifest. Unlisted files are not part of the snapshot.
 */
public enum SnapshotVerificationLevel {
    /** Checks the manifest, file names and sizes. Used for listing snapshots. */
    QUICK(0),
    /**
     * Used at startup. Checks the SHA-256 of all mutable RocksDB files and of up to 1 GiB of tables, which takes a few
     * seconds. RocksDB's block checksums detect damage in the remaining tables when they are read.
     */
    START(1L << 30),
    /** Checks the SHA-256 of every file. Used when a snapshot is published, received or imported by an operator. */
    FULL(Long.MAX_VALUE);

    private static final IntConsumer UNTHROTTLED = bytes -> {};
    private static final String TABLE_SUFFIX = ".sst";

    private final long digestedTableBytes;

    SnapshotVerificationLevel(long digestedTableBytes) {
        this.digestedTableBytes = digestedTableBytes;
    }

    /**
     * Verifies a snapshot and returns its manifest.
     *
     * @throws SnapshotInvalidException describing the first problem
     */
    public SnapshotManifest verify(Disk disk, Path snapshot) throws IOException {
        SnapshotManifest manifest = SnapshotManifestCodec.read(disk, snapshot);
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

    /** Returns whether a snapshot passes verification at this level. */
    public boolean isValid(Disk disk, Path snapshot) throws IOException {
        try {
            verify(disk, snapshot);
            return true;
        } catch (SnapshotInvalidException e) {
            return false;
        }
    }

    /**
     * Returns all of a snapshot's problems, whereas {@link #verify} stops at the first.
     *
     * @return one message per invalid file; empty for an intact snapshot
     * @throws IOException if a file cannot be read
     */
    public List<String> problems(Disk disk, Path snapshot) throws IOException {
        return problems(disk, snapshot, UNTHROTTLED);
    }

    /**
     * Returns all of a snapshot's problems, with throttled reads.
     *
     * @param throttle receives the size of each chunk read, and may block
     */
    public List<String> problems(Disk disk, Path snapshot, IntConsumer throttle) throws IOException {
        List<String> problems = new ArrayList<>();
        try {
            for (SnapshotFileEntry entry :
                    SnapshotManifestCodec.read(disk, snapshot).files()) {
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
        if (digest && !FileHasher.sha256(disk, file, throttle).equals(entry.sha256())) {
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
