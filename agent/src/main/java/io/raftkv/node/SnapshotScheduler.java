package io.raftkv.node;

import io.raftkv.command.Command;
import io.raftkv.command.StateHeader;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.ReplicatedState;
import io.raftkv.raft.SnapshotPolicy;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes snapshots of this node, so that its log can be shortened: according to the policy, and when the log has filled
 * the disk. {@link #check} is called about once a second, on one thread.
 */
final class SnapshotScheduler {
    private static final Logger log = LoggerFactory.getLogger(SnapshotScheduler.class);

    /** This much new WAL triggers a snapshot, however few operations it holds. */
    static final long WAL_BYTES_MAX = 256L << 20;

    private final RaftEngine engine;
    private final ReplicatedState state;
    private final SnapshotPolicy policy;
    private final DiskReserve reserve;
    private final LongSupplier deletableLogBytes;
    private final LongUnaryOperator logBytesAfter;
    private final NodeListener listener;
    private volatile boolean running;
    private volatile long lastEndNanos = System.nanoTime();
    private volatile Duration lastDuration = Duration.ZERO;

    /** @param deletableLogBytes how much of the log could go after a snapshot */
    SnapshotScheduler(
            RaftEngine engine,
            ReplicatedState state,
            SnapshotPolicy policy,
            DiskReserve reserve,
            LongSupplier deletableLogBytes,
            LongUnaryOperator logBytesAfter,
            NodeListener listener) {
        this.engine = engine;
        this.state = state;
        this.policy = policy;
        this.reserve = reserve;
        this.deletableLogBytes = deletableLogBytes;
        this.logBytesAfter = logBytesAfter;
        this.listener = listener;
    }

    void check() {
        if (running || engine.status().role() == EngineRole.INACTIVE) {
            return;
        }
        if (!reserve.hasHeadroom()) {
            engine.compactLog();
        }
        long startNanos = System.nanoTime();
        if (!isDue(Duration.ofNanos(startNanos - lastEndNanos))) {
            return;
        }
        running = true;
        engine.snapshot().whenComplete((manifest, failure) -> {
            lastEndNanos = System.nanoTime();
            lastDuration = Duration.ofNanos(lastEndNanos - startNanos);
            running = false;
            if (failure != null) {
                listener.automaticSnapshotFailed();
                log.warn("automatic snapshot failed, will retry error={}", failure.toString());
            } else {
                listener.automaticSnapshotCreated(lastEndNanos - startNanos);
            }
        });
    }

    private boolean isDue(Duration sinceLast) {
        long operations = operationsSinceSnapshot();
        if (reserve.isLow() && reserve.isEnoughWith(deletableLogBytes.getAsLong())) {
            // Clients can write again after it. Until then, there may never be enough operations.
            return policy.afterAnyOperation().isDue(operations, sinceLast, lastDuration);
        }
        long snapshotIndex =
                state.newestSnapshot().map(newest -> newest.manifest().index()).orElse(0L);
        boolean logIsLarge = logBytesAfter.applyAsLong(snapshotIndex) >= WAL_BYTES_MAX;
        return (logIsLarge ? policy.afterAnyOperation() : policy).isDue(operations, sinceLast, lastDuration)
                && !isSendingSnapshot();
    }

    /**
     * Whether a member is receiving this leader's newest snapshot. When the next snapshot is made, the engine forgets
     * the term of this one and starts sending again from the beginning. So under load, a member that needs longer than
     * the interval would never catch up. The log grows while the next snapshot waits, but not beyond the point where
     * clients could no longer write.
     */
    private boolean isSendingSnapshot() {
        return engine.progress().values().stream().anyMatch(PeerProgress::installing);
    }

    /** Changes applied since the newest snapshot, counted by the revision counter, without its jump at a new epoch. */
    long operationsSinceSnapshot() {
        StateHeader header = state.header();
        Optional<SnapshotManifest> snapshot = state.newestSnapshot().map(PublishedSnapshot::manifest);
        long from = snapshot.map(SnapshotManifest::revision).orElse(0L);
        if (header.epoch() > snapshot.map(SnapshotManifest::epoch).orElse(0L)) {
            from = new Command.OpenEpoch(header.epoch()).revisionAfter(from);
        }
        return Math.max(0, header.revision() - from);
    }
}
