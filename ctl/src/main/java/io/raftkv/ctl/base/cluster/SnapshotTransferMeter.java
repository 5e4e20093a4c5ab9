package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.client.Deadline;
import java.io.IOException;
import java.time.Duration;

/**
 * Detects that a node is receiving a snapshot. The node's applied index does not advance during the transfer, so the
 * evidence is the growth of the directory that receives the files.
 */
public final class SnapshotTransferMeter {
    private static final int SAMPLES_PER_TIMEOUT = 4;

    private final ManagedNode node;
    private final Duration interval;
    private Deadline nextSample;
    private long initialBytes = -1;
    private long growthBytes;

    public SnapshotTransferMeter(ManagedNode node, Timeouts timeouts) {
        this.node = node;
        this.interval = timeouts.progress().dividedBy(SAMPLES_PER_TIMEOUT);
        this.nextSample = Deadline.in(interval);
    }

    /** Returns the size of the snapshot files that the node's Raft engine holds, or 0 if they cannot be read. */
    public static long snapshotBytes(ManagedNode node) {
        try {
            return node.files().view().usedBytes(node.dataDirectory().resolve("raft"));
        } catch (IOException unavailable) {
            return 0;
        }
    }

    /** Returns the largest growth so far. Samples seldom, because each sample runs a command on the node's host. */
    public long growthBytes() {
        if (nextSample.isExpired()) {
            long bytes = snapshotBytes(node);
            initialBytes = initialBytes < 0 ? bytes : initialBytes;
            growthBytes = Math.max(growthBytes, bytes - initialBytes);
            nextSample = Deadline.in(interval);
        }
        return growthBytes;
    }
}
