package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.disk.Disk;
import io.raftkv.util.ByteSizeFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects writes that need disk space before the disk is full, so that deletes, snapshots, compaction and membership
 * changes still work. Writes resume once space is available. {@link #measure} is called about once per second; a check
 * costs one volatile read.
 */
final class DiskReserveGuard {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReserveGuard.class);

    private final String nodeId;
    private final Disk disk;
    private final Path directory;
    private final long reserveBytes;
    private volatile long freeBytes = Long.MAX_VALUE;

    public DiskReserveGuard(String nodeId, Disk disk, Path directory, long reserveBytes) {
        this.nodeId = nodeId;
        this.disk = disk;
        this.directory = directory;
        this.reserveBytes = reserveBytes;
    }

    /**
     * Measures the free space. On failure, the previous value is kept, since the next write will hit the fault itself.
     */
    public void measure() {
        long free;
        try {
            free = disk.usableBytes(directory);
        } catch (IOException e) {
            LOG.warn("cannot measure free disk space directory={} error={}", directory, e.toString());
            return;
        }
        boolean wasLow = isLow();
        freeBytes = free;
        if (isLow() != wasLow) {
            LOG.warn("disk reserve low={} free_bytes={} reserve_bytes={}", isLow(), free, reserveBytes);
        }
    }

    public boolean isLow() {
        return freeBytes < reserveBytes;
    }

    /** Returns whether freeing {@code bytes} would satisfy the reserve. */
    boolean isEnoughWith(long bytes) {
        return freeBytes + bytes >= reserveBytes;
    }

    /** Returns whether at least twice the reserve is free, in which case reclaiming space can wait. */
    boolean hasHeadroom() {
        return freeBytes / 2 >= reserveBytes;
    }

    public long freeBytes() {
        return freeBytes;
    }

    public long reserveBytes() {
        return reserveBytes;
    }

    /** Returns the error for a request that needs disk space, or empty if there is enough. */
    public Optional<ApiException> rejection() {
        if (!isLow()) {
            return Optional.empty();
        }
        return Optional.of(new ApiException(
                ErrorCode.NO_SPACE,
                "the data disk of " + nodeId + " has " + ByteSizeFormat.format(freeBytes)
                        + " free, less than the reserve of " + ByteSizeFormat.format(reserveBytes)
                        + ": nothing was written; reads and deletes still work"));
    }
}
