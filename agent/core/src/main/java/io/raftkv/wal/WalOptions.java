package io.raftkv.wal;

import io.raftkv.util.Check;
import java.util.UUID;

/**
 * The settings for new WAL segments.
 *
 * @param segmentSizeBytes the size at which a segment is closed; the last record may exceed it
 * @param clusterId the cluster ID for each new segment's header
 * @param epoch the epoch for each new segment's header
 */
public record WalOptions(long segmentSizeBytes, UUID clusterId, long epoch) {
    public WalOptions {
        Check.argument(segmentSizeBytes >= 4096, "segment size below 4 KiB: %s", segmentSizeBytes);
    }
}
