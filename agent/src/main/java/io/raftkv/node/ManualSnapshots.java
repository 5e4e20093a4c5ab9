package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.raft.RaftEngine;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.KeySpaceException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Makes the snapshots that operators ask for. People copy them as backups, so they hold what was acknowledged before
 * the request, also on a follower. Without a leader nobody can tell, and then an incomplete snapshot is better than
 * none.
 */
final class ManualSnapshots {
    private static final String MAY_LACK_WRITES =
            "this snapshot may lack acknowledged writes, because no leader could confirm that this node has them all."
                    + " Take another one when the cluster has a leader";

    private final RaftEngine engine;
    private final ReadBarrier barrier;
    private final Supplier<Optional<String>> logRetentionReason;

    /**
     * @param requestTimeout how long to wait for the confirmation
     * @param logRetentionReason what keeps the log before a snapshot, in words; empty when it can go
     */
    ManualSnapshots(RaftEngine engine, Duration requestTimeout, Supplier<Optional<String>> logRetentionReason) {
        this.engine = engine;
        this.logRetentionReason = logRetentionReason;
        this.barrier = new ReadBarrier(engine, requestTimeout);
    }

    /** @param warning what the operator should know, {@code null} if there is nothing */
    record SnapshotResult(SnapshotManifest manifest, String warning) {}

    CompletableFuture<SnapshotResult> create() {
        return barrier.await()
                .handle((index, unconfirmed) -> unconfirmed == null ? null : MAY_LACK_WRITES)
                // Not on the thread that had the answer: the engine may hold a lock there, and this deletes files.
                .thenComposeAsync(warning -> engine.snapshotPreservingTransfers()
                        .handle((manifest, failure) -> {
                            if (failure != null) {
                                throw new CompletionException(creationError(failure));
                            }
                            return new SnapshotResult(manifest, compactLogOrWarn(warning));
                        }));
    }

    /** Whoever asks for a snapshot often wants the space of the log. The engine keeps that until the next snapshot. */
    private String compactLogOrWarn(String warning) {
        Optional<String> retentionReason = logRetentionReason.get();
        if (retentionReason.isEmpty()) {
            engine.compactLog();
        }
        return Stream.concat(Stream.ofNullable(warning), retentionReason.stream())
                .reduce((first, second) -> first + ". " + second)
                .orElse(null);
    }

    /** What to answer when the engine has made no snapshot. */
    static ApiException creationError(Throwable failure) {
        boolean outOfSpace = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof KeySpaceException storage && storage.isOutOfSpace());
        return new ApiException(
                outOfSpace ? ErrorCode.NO_SPACE : ErrorCode.INTERNAL,
                "no snapshot was created: " + LeaderTracker.unwrap(failure).getMessage());
    }
}
