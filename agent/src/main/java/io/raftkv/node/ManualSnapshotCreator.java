package io.raftkv.node;

import com.google.common.base.Throwables;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.raft.RaftEngine;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.KeySpaceException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Creates the snapshots that operators request. Operators copy them as backups, so they include every write
 * acknowledged before the request, even on a follower. Without a leader this cannot be confirmed, and the snapshot is
 * created with a warning.
 *
 * @param requestTimeout how long to wait for the leader's confirmation
 * @param logRetentionReason describes why the log before a snapshot is retained, or is empty if it can be deleted
 * @param backupRetention describes the part of that log that is retained for backups, if any
 */
record ManualSnapshotCreator(
        RaftEngine engine,
        Duration requestTimeout,
        Supplier<Optional<String>> logRetentionReason,
        Supplier<Optional<String>> backupRetention) {
    private static final String MAY_LACK_WRITES =
            "this snapshot may lack acknowledged writes, because no leader could confirm that this node has them all."
                    + " Take another one when the cluster has a leader";

    /**
     * A created snapshot.
     *
     * @param warning a warning for the operator, or {@code null} if there is none
     */
    record SnapshotResult(SnapshotManifest manifest, String warning) {}

    CompletableFuture<SnapshotResult> create() {
        return new ReadBarrier(engine, requestTimeout)
                .await()
                .handle((index, unconfirmed) -> unconfirmed == null ? null : MAY_LACK_WRITES)
                // Switch threads, because the engine may hold a lock on the completing thread and this step deletes
                // files.
                .thenComposeAsync(warning -> engine.snapshotPreservingTransfers()
                        .handle((manifest, failure) -> {
                            if (failure != null) {
                                throw new CompletionException(creationError(failure));
                            }
                            return new SnapshotResult(manifest, compactLogOrWarn(warning));
                        }));
    }

    /**
     * Compacts the log, or adds the reason for retaining it to the warning. Operators often take a snapshot to free log
     * space, which the engine would otherwise keep until the next snapshot.
     */
    private String compactLogOrWarn(String warning) {
        Optional<String> retentionReason = logRetentionReason.get();
        if (retentionReason.isEmpty()) {
            engine.compactLog();
        }
        return Stream.of(Optional.ofNullable(warning), retentionReason, backupRetention.get())
                .flatMap(Optional::stream)
                .reduce((first, second) -> first + ". " + second)
                .orElse(null);
    }

    /** Converts a snapshot failure to an API error. */
    static ApiException creationError(Throwable failure) {
        boolean outOfSpace = Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof KeySpaceException storage && storage.isOutOfSpace());
        return new ApiException(
                outOfSpace ? ErrorCode.NO_SPACE : ErrorCode.INTERNAL,
                "no snapshot was created: " + LeaderTracker.unwrap(failure).getMessage());
    }
}
