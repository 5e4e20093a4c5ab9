package io.raftkv.node;

import io.raftkv.api.node.CompactResponse;
import io.raftkv.api.node.HashResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.SnapshotResponse;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.api.node.WalResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Provides this node's status, statistics and maintenance operations. Only {@link #snapshot}, {@link #backup} and
 * {@link #drain} wait for anything.
 */
public interface NodeService {
    /** Returns the status {@code healthy} or {@code degraded}. */
    HealthResponse health();

    /** Returns the status {@code ready} or {@code not ready}. */
    HealthResponse ready();

    /** Returns whether this node is fenced or suspended, or has applied its own removal. */
    boolean isExcluded();

    StatsResponse stats();

    /** Returns how long the data disk has been stalled, or zero. */
    Duration diskStall();

    /** Frees the disk space of deleted values, and deletes older snapshots and WAL segments. */
    CompletableFuture<CompactResponse> compact();

    VersionResponse version();

    HashResponse hash();

    WalResponse wal();

    /**
     * Takes a snapshot and completes when it is durable and published. The snapshot includes every write acknowledged
     * before this call, or else the response has a warning.
     */
    CompletableFuture<SnapshotResponse> snapshot();

    /**
     * Prepares a backup by pinning a new snapshot and the log after it, or only the log after a parent backup. Blocks
     * for this, and for a quorum unless {@code consistency} is stale, so it must not be called on a request thread.
     *
     * @param parent the parent backup, or empty for a full backup
     * @param consistency if linearizable, the backup includes every write acknowledged before this call
     * @throws io.raftkv.api.ApiException if this node must not serve its data or cannot confirm that the data is
     *     complete
     */
    OutgoingBackup backup(ReadConsistency consistency, Optional<ParentBackup> parent) throws IOException;

    /**
     * Prepares a backup like {@link #backup}, but starts as early as the log allows instead of taking a snapshot: at
     * the first entry or, if that was compacted, at the oldest snapshot that is contiguous with the log.
     */
    OutgoingBackup backupFromOldest(ReadConsistency consistency) throws IOException;

    String nodeId();

    /**
     * Takes the node out of service: it becomes not ready, rejects data requests and transfers leadership if another
     * voter can lead. Completes when that is done or impossible; in-flight requests may still be running. Idempotent.
     */
    CompletableFuture<Void> drain();

    /** Returns a drained node to service. Does nothing if the node is not drained. */
    void undrain();

    /**
     * Returns {@code <cluster id>/<epoch>} for the header of every response, or an empty string while it is unknown.
     */
    String clusterTag();
}
