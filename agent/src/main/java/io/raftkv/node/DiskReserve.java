package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses writes that need space before the disk is full, so that deletes, snapshots, compaction and membership changes
 * still have room. Allows them again when there is space. {@link #measure} is called about once a second; a check costs
 * one volatile read.
 */
final class DiskReserve {
    private static final Logger log = LoggerFactory.getLogger(DiskReserve.class);

    private final String nodeId;
    private final Disk disk;
    private final Path directory;
    private final long reserveBytes;
    private volatile long freeBytes = Long.MAX_VALUE;

    public DiskReserve(String nodeId, Disk disk, Path directory, long reserveBytes) {
        this.nodeId = nodeId;
        this.disk = disk;
        this.directory = directory;
        this.reserveBytes = reserveBytes;
    }

    /** Measures the free space. If that fails, the last figure stays: the next write will meet the fault itself. */
    public void measure() {
        long free;
        try {
            free = disk.usableBytes(directory);
        } catch (IOException e) {
            log.warn("cannot measure free disk space directory={} error={}", directory, e.toString());
            return;
        }
        boolean wasLow = isLow();
        freeBytes = free;
        if (isLow() != wasLow) {
            log.warn("disk reserve low={} free_bytes={} reserve_bytes={}", isLow(), free, reserveBytes);
        }
    }

    public boolean isLow() {
        return freeBytes < reserveBytes;
    }

    /** Whether {@code bytes} more of free space would be enough for all writes. */
    boolean isEnoughWith(long bytes) {
        return freeBytes + bytes >= reserveBytes;
    }

    /** Whether work that frees space can wait. It can, as long as twice the reserve is free. */
    boolean hasHeadroom() {
        return freeBytes / 2 >= reserveBytes;
    }

    public long freeBytes() {
        return freeBytes;
    }

    public long reserveBytes() {
        return reserveBytes;
    }

    /** The error for a request that needs space; empty while there is room. */
    public Optional<ApiException> rejection() {
        if (!isLow()) {
            return Optional.empty();
        }
        return Optional.of(new ApiException(
                ErrorCode.NO_SPACE,
                "the data disk of " + nodeId + " has " + freeBytes + " bytes free, less than the reserve of "
                        + reserveBytes + ": nothing was written; reads and deletes still work"));
    }
}
