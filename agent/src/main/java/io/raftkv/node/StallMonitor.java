package io.raftkv.node;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngine;
import io.raftkv.util.DaemonThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a stalled disk, a leader that commits nothing and a follower that cannot serve reads, and makes a leader with a
 * stalled disk step down. It has its own thread and does not log a stall, because any other thread, and the log file, may
 * be waiting for the same disk.
 */
final class StallMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StallMonitor.class);
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** Counting checks instead of time keeps a paused process from reporting a stall. */
    static final int CHECKS_WITHOUT_PROGRESS_MAX = 8;

    private final Path dataDirectory;
    private final RaftEngine engine;
    private final BooleanSupplier writesWaiting;
    private final Predicate<PeerAddress> reportsStall;
    private final ReadProbe reads;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("raftkv-stall-monitor"));
    private EngineStatus previous;
    private boolean wasStalled;
    private int checksWithoutProgress;
    private volatile boolean stuck;

    StallMonitor(
            Path dataDirectory, RaftEngine engine, BooleanSupplier writesWaiting, Predicate<PeerAddress> reportsStall) {
        this.dataDirectory = dataDirectory;
        this.engine = engine;
        this.writesWaiting = writesWaiting;
        this.reportsStall = reportsStall;
        this.reads = new ReadProbe(engine);
        this.previous = engine.status();
    }

    void start(Consumer<Throwable> onFatalError) {
        Runnable guarded = () -> {
            try {
                check();
            } catch (RuntimeException e) {
                LOG.warn("stall check failed, will retry error={}", e.toString());
            } catch (Error e) {
                onFatalError.accept(e);
            }
        };
        thread.scheduleWithFixedDelay(guarded, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    void check() {
        EngineStatus current = engine.status();
        boolean isLeader = current.role() == EngineRole.LEADER;
        boolean waiting = current.lastLogIndex() > current.commitIndex() || writesWaiting.getAsBoolean();
        boolean advanced = current.appliedIndex() != previous.appliedIndex();
        checksWithoutProgress = isLeader && waiting && !advanced ? checksWithoutProgress + 1 : 0;
        stuck = checksWithoutProgress >= CHECKS_WITHOUT_PROGRESS_MAX;

        boolean stalled = engine.diskStall().isPresent();
        if (isLeader
                && stalled
                && wasStalled
                && canOthersCommit(current.membership().voters())) {
            engine.stepDown();
        }
        wasStalled = stalled;
        previous = current;
        reads.check(current);
    }

    /**
     * Returns whether the other voters can commit without this node. If their disks are no faster, an election would
     * only interrupt the reads that this leader can still serve.
     */
    private boolean canOthersCommit(List<PeerAddress> voters) {
        long keepingUp = engine.progress().entrySet().stream()
                .filter(peer -> voters.contains(peer.getKey()) && !reportsStall.test(peer.getKey()))
                .filter(peer -> peer.getValue().matchIndex() >= previous.lastLogIndex())
                .count();
        return new Quorum(voters.size()).isReachedBy(keepingUp);
    }

    List<HealthProblem> problems() {
        List<HealthProblem> problems = new ArrayList<>();
        engine.diskStall()
                .ifPresent(stall -> problems.add(new HealthProblem(
                        HealthProblem.DISK_STALLED,
                        "the disk of " + dataDirectory + " is stalled: " + stall.operation() + " has not returned for "
                                + stall.age().toSeconds() + " s",
                        "check the disk (dmesg, iostat -x 1); the node recovers when the disk does")));
        if (stuck) {
            problems.add(
                    new HealthProblem(
                            HealthProblem.NO_PROGRESS,
                            "this node is the leader, but the waiting writes are not being committed",
                            "if a voter is catching up, wait for it; otherwise, check the disks of all voters, and the network between them"));
        }
        reads.problem().ifPresent(problems::add);
        return problems;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
