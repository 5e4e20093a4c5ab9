package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.cluster.TransferResponse;
import io.raftkv.node.cluster.EnginePollPacer;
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
 * Transfers leadership to another voter and waits until the new leader has committed an entry in its term, at which
 * point clients can write again. Blocks the {@link LeaderExecutor} thread, which has no other work in the meantime.
 */
public final class LeadershipTransferProcedure {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransferProcedure.class);

    private final RaftEngine engine;
    private final ClusterView view;
    private final LeaderTracker leaderTracker;
    private final Duration contactWindow;
    private final Duration timeout;
    private volatile long gainedAtNanos = System.nanoTime();

    public LeadershipTransferProcedure(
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
     * Records the election time. A new leader has had no contact yet, so it considers no member unresponsive for one
     * contact window.
     */
    public void onLeadershipGained() {
        gainedAtNanos = System.nanoTime();
    }

    /** @param beforeStart runs once the target has been accepted */
    TransferResponse transfer(TransferRequest request, Runnable beforeStart) {
        leaderTracker.notLeader().ifPresent(notLeader -> {
            throw notLeader;
        });
        long start = System.nanoTime();
        EngineStatus before = engine.status();
        PeerAddress target = target(request.nodeId(), before);
        if (before.leader().filter(target::equals).isPresent()) {
            return new TransferResponse(view.idOf(target), before.term(), 0);
        }
        if (view.isSuspended(target)) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    view.idOf(target) + " is suspended and would reject all writes: run raftkvctl doctor");
        }
        requireReachable(target);
        beforeStart.run();
        LOG.info("leadership transfer started to={} term={}", view.idOf(target), before.term());
        begin(target);
        EngineStatus after = awaitCommit(target, before, start, timeout);
        long durationMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        LOG.info(
                "leadership transferred to={} term={} duration_ms={}", view.idOf(target), after.term(), durationMillis);
        return new TransferResponse(view.idOf(target), after.term(), durationMillis);
    }

    /**
     * Transfers leadership to the best successor, if any, and waits for a new leader or a timeout. The wait also ends
     * if the target stops responding, for example because all hosts are shutting down.
     */
    public void transferToBestSuccessor() {
        transferToAny(any -> true);
    }

    /**
     * Transfers a suspended node's leadership to a voter that serves clients, if any.
     *
     * @param exchangeHellos refreshes the voters' hellos. A stray copy often suspends all voters at once, and outdated
     *     hellos would make them pass leadership around
     */
    public void yieldToServingVoter(Runnable exchangeHellos) {
        Predicate<PeerAddress> serves = peer -> view.recentHello(peer).isPresent() && !view.isDrained(peer);
        if (successor(engine.status(), serves).isPresent()) {
            exchangeHellos.run();
            if (transferToAny(serves)) {
                LOG.info("leadership transferred because this node is suspended");
            }
        }
    }

    /** Accepts a suspended successor as a last resort, because the removal may be what lifts the suspension. */
    void transferBeforeRemoval() {
        transferToBest(any -> true);
    }

    /**
     * @return whether an eligible voter became the leader; false if this node was not the leader or no eligible voter
     *     responds. A suspended voter is never eligible
     */
    boolean transferToAny(Predicate<PeerAddress> eligible) {
        return transferToBest(eligible.and(peer -> !view.isSuspended(peer)));
    }

    private boolean transferToBest(Predicate<PeerAddress> eligible) {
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
     * Returns the voters' liveness after all have responded or the contact window has elapsed. Each voter must
     * acknowledge a fresh heartbeat, because one that has just crashed still appears alive, and a membership change
     * that relied on it could stall the cluster until it returned.
     */
    List<VoterLiveness> probeVoters() {
        return probeVoters(voters -> false);
    }

    /** @param isEnough ends the wait early; voters that have not responded yet are passed to it as unresponsive */
    List<VoterLiveness> probeVoters(Predicate<List<VoterLiveness>> isEnough) {
        long start = System.nanoTime();
        Map<PeerAddress, PeerTraffic> before = engine.traffic();
        while (true) {
            List<VoterLiveness> voters = view.voters();
            long now = System.nanoTime();
            boolean early = now - gainedAtNanos < contactWindow.toNanos();
            Set<String> unresponsive = unresponsiveSince(before);
            boolean allResponded =
                    voters.stream().allMatch(voter -> voter.alive() ? !unresponsive.contains(voter.id()) : !early);
            List<VoterLiveness> confirmed = voters.stream()
                    .map(voter -> unresponsive.contains(voter.id()) ? voter.asUnresponsive() : voter)
                    .toList();
            if (allResponded || isEnough.test(confirmed) || now - start >= contactWindow.toNanos() && !early) {
                return confirmed;
            }
            EnginePollPacer.pause();
        }
    }

    /** Returns the IDs of the peers that have acknowledged no heartbeat since the given counters were read. */
    private Set<String> unresponsiveSince(Map<PeerAddress, PeerTraffic> before) {
        Map<PeerAddress, PeerTraffic> now = engine.traffic();
        return before.entrySet().stream()
                .filter(previous -> now.get(previous.getKey()).heartbeats()
                        == previous.getValue().heartbeats())
                .map(previous -> view.idOf(previous.getKey()))
                .collect(Collectors.toSet());
    }

    /** Returns {@link ClusterView#failureTolerance} after giving all voters time to respond. */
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
     * Selects the reachable voter with the longest uptime, because a JVM is slow until it has warmed up. A voter that
     * does not respond to hellos, or is drained, low on disk space or far behind, is selected only as a last resort.
     */
    private Optional<PeerAddress> successor(EngineStatus status, Predicate<PeerAddress> eligible) {
        Map<PeerAddress, PeerProgress> progress = engine.progress();
        return status.membership().voters().stream()
                .filter(peer -> isReachable(progress.get(peer)) && !view.isStalled(peer) && eligible.test(peer))
                .max(Comparator.<PeerAddress, Boolean>comparing(peer -> !view.isSuspended(peer))
                        .thenComparing(peer -> !view.isDrained(peer))
                        .thenComparing(peer -> view.recentHello(peer).isPresent())
                        .thenComparing(peer -> !view.isLowOnDisk(peer))
                        .thenComparingLong(peer -> catchUpScore(progress.get(peer), status))
                        .thenComparing(view::uptime)
                        .thenComparingLong(peer -> progress.get(peer).matchIndex()));
    }

    /** Returns a score that is equal for all caught-up voters and otherwise decreases with lag. */
    private static long catchUpScore(PeerProgress progress, EngineStatus status) {
        return Math.min(progress.matchIndex(), Math.max(1, status.lastLogIndex() - Quorum.LAG_MAX));
    }

    /**
     * Rejects an unresponsive target. The cluster has no leader during such a transfer, and the attempt makes the
     * engine lose track of the members that it still has to reconnect to.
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
            EnginePollPacer.pause();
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
            throw EnginePollPacer.interrupted();
        }
    }

    /** @param contactTimeout the maximum time without contact with either the target or another leader */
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
            // The new leader's first entry follows the old leader's entire log, so its commit is visible here.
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
            EnginePollPacer.pause();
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
