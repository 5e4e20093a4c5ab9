package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.cluster.TransferResponse;
import io.raftkv.node.cluster.LeaderExecutor;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.PeerTraffic;
import io.raftkv.raft.RaftEngine;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to another voter, and waits until that one has committed an entry in its term: only then can
 * clients write again. Runs on the thread of {@link LeaderExecutor}, which has nothing else to do in the meantime.
 */
public final class LeadershipTransfer {
    private static final Logger log = LoggerFactory.getLogger(LeadershipTransfer.class);

    private final RaftEngine engine;
    private final ClusterView view;
    private final LeaderTracker leaderTracker;
    private final Duration contactWindow;
    private final Duration timeout;
    private volatile long gainedAtNanos = System.nanoTime();

    public LeadershipTransfer(
            RaftEngine engine,
            ClusterView view,
            LeaderTracker leaderTracker,
            Duration contactWindow,
            Duration timeout) {
        this.engine = engine;
        this.view = view;
        this.leaderTracker = leaderTracker;
        this.contactWindow = contactWindow;
        this.timeout = timeout;
    }

    /**
     * A new leader has not heard from anybody yet. Silence of a member means nothing until one contact window has
     * passed.
     */
    public void onLeadershipGained() {
        gainedAtNanos = System.nanoTime();
    }

    TransferResponse transfer(TransferRequest request) {
        leaderTracker.notLeader().ifPresent(notLeader -> {
            throw notLeader;
        });
        long start = System.nanoTime();
        EngineStatus before = engine.status();
        PeerAddress target = target(request.nodeId(), before);
        if (before.leader().filter(target::equals).isPresent()) {
            return new TransferResponse(view.idOf(target), before.term(), 0);
        }
        requireReachable(target);
        log.info("leadership transfer started to={} term={}", view.idOf(target), before.term());
        begin(target);
        EngineStatus after = awaitCommit(target, before, start, timeout);
        long durationMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        log.info(
                "leadership transferred to={} term={} duration_ms={}", view.idOf(target), after.term(), durationMillis);
        return new TransferResponse(view.idOf(target), after.term(), durationMillis);
    }

    /**
     * Transfers leadership to the best successor, if there is one. Returns when another node leads, or when
     * the time is over. The target may be stopping too, for example when all machines are shut down; then its silence
     * ends the wait.
     */
    public void transferToBestSuccessor() {
        transferToAny(any -> true);
    }

    /** @return whether one of these leads now; false if this node did not lead, or none of them answers */
    boolean transferToAny(Predicate<PeerAddress> eligible) {
        EngineStatus before = engine.status();
        Optional<PeerAddress> target = successor(before, eligible);
        if (before.role() != EngineRole.LEADER || target.isEmpty()) {
            return false;
        }
        long start = System.nanoTime();
        begin(target.get());
        awaitCommit(target.get(), before, start, contactWindow);
        return true;
    }

    /**
     * The voters with their contacts, after all have been heard or the time for that is over. One that died a moment ago
     * still seems alive. If it were counted on, a change of the members could stop the cluster until it is back, so each
     * has to answer another heartbeat.
     */
    List<VoterLiveness> probeVoters() {
        long start = System.nanoTime();
        Map<PeerAddress, PeerTraffic> before = engine.traffic();
        while (true) {
            List<VoterLiveness> voters = view.voters();
            long now = System.nanoTime();
            boolean early = now - gainedAtNanos < contactWindow.toNanos();
            Set<String> unresponsive = unresponsiveSince(before);
            boolean allResponded =
                    voters.stream().allMatch(voter -> voter.alive() ? !unresponsive.contains(voter.id()) : !early);
            if (allResponded || now - start >= contactWindow.toNanos() && !early) {
                return voters.stream()
                        .map(voter -> unresponsive.contains(voter.id()) ? voter.asUnresponsive() : voter)
                        .toList();
            }
            LeaderExecutor.pause();
        }
    }

    /** Ids of those that have answered heartbeats before, and none since. */
    private Set<String> unresponsiveSince(Map<PeerAddress, PeerTraffic> before) {
        Map<PeerAddress, PeerTraffic> now = engine.traffic();
        return before.entrySet().stream()
                .filter(previous -> now.get(previous.getKey()).heartbeats()
                        == previous.getValue().heartbeats())
                .map(previous -> view.idOf(previous.getKey()))
                .collect(Collectors.toSet());
    }

    /** As {@link ClusterView#failureTolerance}, without taking those for silent that were not heard yet. */
    int probeFailureTolerance() {
        probeVoters();
        return view.failureTolerance();
    }

    private PeerAddress target(String nodeId, EngineStatus status) {
        if (nodeId == null || nodeId.isBlank()) {
            return successor(status, any -> true)
                    .orElseThrow(() -> new ApiException(
                            ErrorCode.CONFLICT,
                            "no other voter is reachable, so there is no node to transfer leadership to"));
        }
        return status.membership().voters().stream()
                .filter(peer ->
                        view.idOf(peer).equals(nodeId) || peer.toString().equals(nodeId))
                .findFirst()
                .orElseThrow(() -> invalidTarget(nodeId, status));
    }

    private ApiException invalidTarget(String nodeId, EngineStatus status) {
        boolean nonvoter = status.membership().nonvoters().stream()
                .anyMatch(peer -> view.idOf(peer).equals(nodeId));
        return nonvoter
                ? new ApiException(ErrorCode.CONFLICT, nodeId + " is not a voter: promote it first")
                : new ApiException(ErrorCode.NODE_NOT_FOUND, nodeId + " is not a member");
    }

    /**
     * The voter in contact that has run longest, because a process is slow until its code is compiled. One that is drained,
     * has no room for what clients write, or is far behind, is used only if there is no other.
     */
    private Optional<PeerAddress> successor(EngineStatus status, Predicate<PeerAddress> eligible) {
        Map<PeerAddress, PeerProgress> progress = engine.progress();
        return status.membership().voters().stream()
                .filter(peer -> isReachable(progress.get(peer)) && !view.isStalled(peer) && eligible.test(peer))
                .max(Comparator.<PeerAddress, Boolean>comparing(peer -> !view.isDrained(peer))
                        .thenComparing(peer -> !view.isLowOnDisk(peer))
                        .thenComparingLong(peer -> catchUpScore(progress.get(peer), status))
                        .thenComparing(view::uptime)
                        .thenComparingLong(peer -> progress.get(peer).matchIndex()));
    }

    /** The same for all that keep up; less the further one is behind. */
    private static long catchUpScore(PeerProgress progress, EngineStatus status) {
        return Math.min(progress.matchIndex(), Math.max(1, status.lastLogIndex() - Quorum.LAG_MAX));
    }

    /**
     * While leadership is offered to a member that does not answer, nobody leads; and the attempt makes the engine
     * forget which members it still has to reach.
     */
    private void requireReachable(PeerAddress target) {
        while (!isReachable(engine.progress().get(target))) {
            leaderTracker.notLeader().ifPresent(notLeader -> {
                throw notLeader;
            });
            if (System.nanoTime() - gainedAtNanos >= contactWindow.toNanos()) {
                throw new ApiException(
                        ErrorCode.CONFLICT, view.idOf(target) + " does not respond: the leader has not changed");
            }
            LeaderExecutor.pause();
        }
    }

    private boolean isReachable(PeerProgress progress) {
        return progress != null
                && progress.lastContactMillis() >= 0
                && progress.lastContactMillis() <= contactWindow.toMillis();
    }

    private void begin(PeerAddress target) {
        try {
            engine.transferLeadership(target).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "leadership was not transferred to " + view.idOf(target) + ": "
                            + e.getCause().getMessage());
        } catch (TimeoutException e) {
            throw timeoutError(target);
        } catch (InterruptedException e) {
            throw LeaderExecutor.interrupted();
        }
    }

    /** @param contactTimeout how long neither the target nor another leader may be heard */
    private EngineStatus awaitCommit(
            PeerAddress target, EngineStatus before, long startNanos, Duration contactTimeout) {
        long lastContactNanos = System.nanoTime();
        long lastOfOldTerm = before.lastLogIndex();
        while (System.nanoTime() - startNanos < timeout.toNanos()) {
            EngineStatus now = engine.status();
            if (now.term() == before.term()) {
                lastOfOldTerm = now.lastLogIndex();
            }
            boolean moved = now.leader().filter(target::equals).isPresent() && now.term() > before.term();
            // The new leader's first entry comes after everything that the old one had, so we can see its commit here.
            if (moved && now.commitIndex() > lastOfOldTerm) {
                return now;
            }
            boolean inContact = now.role() == EngineRole.LEADER
                    ? isReachable(engine.progress().get(target))
                    : now.leader().isPresent();
            if (inContact) {
                lastContactNanos = System.nanoTime();
            } else if (System.nanoTime() - lastContactNanos > contactTimeout.toNanos()) {
                throw new ApiException(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "leadership was offered to " + view.idOf(target) + ", which no longer responds");
            }
            LeaderExecutor.pause();
        }
        throw timeoutError(target);
    }

    private ApiException timeoutError(PeerAddress target) {
        return new ApiException(
                ErrorCode.OUTCOME_UNKNOWN,
                "leadership was offered to " + view.idOf(target) + ", which has not committed an entry within "
                        + timeout.toMillis() + " ms; see /cluster/leader for the current leader");
    }
}
