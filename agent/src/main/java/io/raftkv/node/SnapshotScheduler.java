package io.raftkv.node;

import io.raftkv.command.Command;
import io.raftkv.command.StateHeader;
import io.raftkv.node.write.ReplayLimit;
import io.raftkv.node.write.WriteThrottle;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.raft.SnapshotPolicy;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongBinaryOperator;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots so that the log can be compacted, according to the policy, at the {@link ReplayLimit}, or when the log
 * has filled the disk. {@link #check} is called about once per second from a single thread.
 */
final class SnapshotScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);

    /** A member that has been silent for this long is down rather than catching up. */
    static final long SILENCE_MILLIS_MAX = 10_000;

    /** A new member replays a smaller log in about a second. */
    static final long JOIN_LOG_BYTES_MIN = 32L << 20;

    /** Well below the timeouts of a join request and of an operation's lease, whose renewal waits meanwhile. */
    private static final Duration JOIN_WAIT_MAX = Duration.ofSeconds(5);

    private final RaftEngine engine;
    private final ReplicatedStateMachine state;
    private final SnapshotPolicy policy;
    private final DiskReserveGuard reserve;
    private final LongSupplier deletableLogBytes;
    private final LongBinaryOperator logBytesBetween;
    private final WriteThrottle throttle;
    private final NodeListener listener;
    private volatile boolean running;
    private volatile boolean lastFailed;
    private volatile long lastEndNanos = System.nanoTime();
    private volatile Duration lastDuration = Duration.ZERO;

    /**
     * @param deletableLogBytes supplies the log bytes that could be deleted after a snapshot
     * @param logBytesBetween returns the size of the entries after one index, up to and including another
     */
    SnapshotScheduler(
            RaftEngine engine,
            ReplicatedStateMachine state,
            SnapshotPolicy policy,
            DiskReserveGuard reserve,
            LongSupplier deletableLogBytes,
            LongBinaryOperator logBytesBetween,
            WriteThrottle throttle,
            NodeListener listener) {
        this.engine = engine;
        this.state = state;
        this.policy = policy;
        this.reserve = reserve;
        this.deletableLogBytes = deletableLogBytes;
        this.logBytesBetween = logBytesBetween;
        this.throttle = throttle;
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
        long snapshotIndex = snapshotIndex();
        long appliedIndex = state.header().applied().index();
        double backlog = ReplayLimit.fraction(
                logBytesBetween.applyAsLong(snapshotIndex, appliedIndex), operationsSinceSnapshot());
        if (!isDue(Duration.ofNanos(startNanos - lastEndNanos), snapshotIndex, backlog)) {
            return;
        }
        running = true;
        throttle.snapshotStarted(backlog);
        engine.snapshot().whenComplete((manifest, failure) -> {
            lastEndNanos = System.nanoTime();
            lastDuration = Duration.ofNanos(lastEndNanos - startNanos);
            lastFailed = failure != null;
            throttle.snapshotEnded();
            running = false;
            if (failure != null) {
                listener.automaticSnapshotFailed();
                LOG.warn("automatic snapshot failed, will retry error={}", failure.toString());
            } else {
                listener.automaticSnapshotCreated(lastEndNanos - startNanos);
            }
        });
    }

    /**
     * Replaces a large log with a snapshot before a member is added, because the member receives a snapshot many times
     * faster than it replays entries. Entries that a running member still needs are kept. Blocks for a few seconds at most,
     * and may be called from any thread.
     */
    void prepareForNewMember() {
        long logBytes = logBytesBetween.applyAsLong(0, state.header().applied().index());
        if (logBytes < JOIN_LOG_BYTES_MIN || isSendingSnapshot() || isMemberCatchingUpTo(snapshotIndex())) {
            return;
        }
        try {
            SnapshotManifest created = engine.snapshot().get(JOIN_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
            if (!isMemberCatchingUpTo(created.index())) {
                engine.compactLog();
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("no new snapshot for the joining member, which replays the log instead reason={}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long snapshotIndex() {
        return state.newestSnapshot().map(newest -> newest.manifest().index()).orElse(0L);
    }

    private boolean isDue(Duration sinceLast, long snapshotIndex, double backlog) {
        // A write whose condition fails takes space in the log, but no revision.
        long entries = state.header().applied().index() - snapshotIndex;
        boolean canSnapshotEarly = policy.afterAnyOperation().isDue(entries, sinceLast, lastDuration);
        if (reserve.isLow() && reserve.isEnoughWith(deletableLogBytes.getAsLong())) {
            // A snapshot would unblock writes. While they are blocked, the operation threshold may never be reached.
            return canSnapshotEarly;
        }
        boolean due = backlog >= 1
                ? canSnapshotEarly || !(lastFailed || isMemberCatchingUpTo(snapshotIndex))
                : policy.isDue(operationsSinceSnapshot(), sinceLast, lastDuration);
        return due && !isSendingSnapshot();
    }

    /**
     * Returns whether a member still needs entries that the next snapshot would delete. Snapshots then keep their usual
     * pause, or a member that has just received a snapshot would soon need another transfer.
     */
    private boolean isMemberCatchingUpTo(long snapshotIndex) {
        return engine.progress().values().stream()
                .anyMatch(peer -> peer.matchIndex() < snapshotIndex
                        && peer.lastContactMillis() >= 0
                        && peer.lastContactMillis() < SILENCE_MILLIS_MAX);
    }

    /**
     * Returns whether a member is receiving this leader's newest snapshot. A new snapshot would make the engine discard
     * the current snapshot's term and restart the transfer, so under load a member that needs longer than the snapshot
     * interval would never catch up. The log grows while the snapshot is deferred, but only until it would block
     * writes.
     */
    private boolean isSendingSnapshot() {
        return engine.progress().values().stream().anyMatch(PeerProgress::installing);
    }

    /** Returns the number of revisions applied since the newest snapshot, excluding the jump at a new epoch. */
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
