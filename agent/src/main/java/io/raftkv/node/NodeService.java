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

/** This node itself: its state, its figures, its snapshots. Only {@link #snapshot},
 * {@link #backup} and {@link #drain} wait for anything. */
public interface NodeService {
    /** Status {@code healthy} or {@code degraded}. */
    HealthResponse health();

    /** Status {@code ready} or {@code not ready}. */
    HealthResponse ready();

    StatsResponse stats();

    /** Returns how long the data disk has been stalled, or zero. */
    Duration diskStall();

    /** Frees the disk space of deleted values, and deletes older snapshots and WAL segments. */
    CompletableFuture<CompactResponse> compact();

    VersionResponse version();

    HashResponse hash();

    WalResponse wal();

    /**
     * Completes when the snapshot is durable and published. It has everything that was acknowledged before this call,
     * or a warning.
     */
    CompletableFuture<SnapshotResponse> snapshot();

    /**
     * Makes a snapshot and keeps it together with the log after it, or only the log after another backup. Waits for
     * that, and for a quorum unless {@code consistency} is stale, so never call it on a thread that serves requests.
     *
     * @param parent the backup that this one continues; empty for a full backup
     * @param consistency linearizable: everything that was acknowledged before this call is in the backup
     * @throws io.raftkv.api.ApiException if this node must not give out its data, or if nobody can confirm that the
     *     data is complete
     */
    OutgoingBackup backup(ReadConsistency consistency, Optional<ParentBackup> parent) throws IOException;

    /**
     * The same, but no snapshot is made: it begins as early as the log of this node allows. That is with the first entry
     * of all or, where that is gone, with the oldest snapshot that the log still follows.
     */
    OutgoingBackup backupFromOldest(ReadConsistency consistency) throws IOException;

    String nodeId();

    /**
     * Takes the node out of service: it is not ready, refuses data requests, and gives up leadership if another voter
     * can take it. Completes when that has happened or cannot happen; requests in progress may still continue. May be
     * called again.
     */
    CompletableFuture<Void> drain();

    /** Lets a drained node serve again; does nothing when it was not. */
    void undrain();

    /** {@code <cluster id>/<epoch>}, for the header of every answer; empty while the node does not know it. */
    String clusterTag();
}
