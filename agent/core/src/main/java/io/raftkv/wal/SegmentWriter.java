package io.raftkv.wal;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Appends to the active WAL segment. Writes go to preallocated blocks, so that an fsync does not need to flush
 * metadata. Not thread-safe.
 */
final class SegmentWriter implements Closeable {
    private static final int ALLOCATION_BYTES = 1 << 20;
    private static final String TEMPORARY_NAME = "unnamed" + SegmentName.SPARE_SUFFIX;

    private final Path path;
    private final DiskFile file;
    private long allocatedBytes;

    private SegmentWriter(Path path, DiskFile file, long allocatedBytes) {
        this.path = path;
        this.file = file;
        this.allocatedBytes = allocatedBytes;
    }

    /** Opens an existing segment whose tail has been validated. */
    static SegmentWriter open(Disk disk, Path segment) throws IOException {
        DiskFile file = disk.openForWriting(segment);
        return new SegmentWriter(segment, file, file.size());
    }

    /**
     * Durably creates a segment with its header. Readers do not see it until it has its final name.
     *
     * @param spare a zero-filled file to use, if it still exists
     */
    static SegmentWriter create(Disk disk, Path directory, SegmentHeader header, Optional<Path> spare)
            throws IOException {
        boolean prepared = spare.isPresent() && disk.exists(spare.get());
        Path temporary = prepared ? spare.get() : directory.resolve(TEMPORARY_NAME);
        try (DiskFile file = prepared ? disk.openForWriting(temporary) : disk.create(temporary)) {
            file.write(header.encode(), 0);
            file.sync();
        }
        Path segment = directory.resolve(SegmentName.of(header).toString());
        disk.rename(temporary, segment);
        disk.syncDirectory(directory);
        return open(disk, segment);
    }

    Path path() {
        return path;
    }

    /** Writes records without an fsync. A write beyond the allocated blocks also preallocates zero-filled space. */
    void write(ByteBuffer records, long offset, long segmentSizeBytes) throws IOException {
        long end = offset + records.remaining();
        file.write(records, offset);
        if (end > allocatedBytes) {
            int ahead = (int) Math.min(ALLOCATION_BYTES, Math.max(0, segmentSizeBytes - end));
            file.write(ByteBuffer.allocate(ahead), end);
            allocatedBytes = end + ahead;
        }
    }

    void fsync() throws IOException {
        file.sync();
    }

    /** Truncates and fsyncs the file. */
    void truncate(long sizeBytes) throws IOException {
        file.truncate(sizeBytes);
        file.sync();
        allocatedBytes = sizeBytes;
    }

    long allocatedBytes() {
        return allocatedBytes;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
