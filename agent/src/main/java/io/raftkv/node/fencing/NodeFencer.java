package io.raftkv.node.fencing;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.bootstrap.FenceRecord;
import io.raftkv.node.bootstrap.FenceStore;
import io.raftkv.node.bootstrap.HigherEpochMember;
import io.raftkv.node.bootstrap.ReplaceRemedy;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.fencing.NodeFencer.FencingPolicy.Verdict;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngine;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fences this node when it is no longer a valid member of the cluster. The serving gate closes immediately and the
 * engine is then stopped, so that the node neither votes nor campaigns. Fencing lasts for the life of the process and,
 * if the cause is permanent, of the data directory. It therefore requires proof: a response to this node's own hello,
 * from an address in the member records. A higher epoch counts only once it has a leader.
 *
 * <p>Until then the node is suspended. It serves no clients, even after a restart, until the member in the higher epoch
 * returns to this epoch or leaves the cluster. A suspended node still votes and replicates, so that an operator can
 * remove the faulty member.
 */
public final class NodeFencer {
    private static final Logger log = LoggerFactory.getLogger(NodeFencer.class);

    private final NodeIdentity self;
    private final ServingGate gate;
    private final BooleanSupplier hasAppliedOwnJoin;
    private final FenceStore fenceStore;
    private final Consumer<Throwable> fatal;
    private final Executor stopExecutor;
    private final Set<String> foreignNodes = ConcurrentHashMap.newKeySet();
    /** Maps each member that is in a higher, leaderless epoch to that epoch. */
    private final Map<String, Long> higherEpochMembers = new TreeMap<>();

    private volatile RaftEngine engine;
    private volatile boolean fenced;
    private volatile String dataDirProblem;

    /**
     * @param engine a placeholder until {@link #attachEngine} is called
     * @param hasAppliedOwnJoin whether the applied state contains this data directory's member record
     */
    public NodeFencer(
            NodeIdentity self,
            RaftEngine engine,
            ServingGate gate,
            BooleanSupplier hasAppliedOwnJoin,
            FenceStore fenceStore,
            Consumer<Throwable> fatal) {
        this(
                self,
                engine,
                gate,
                hasAppliedOwnJoin,
                fenceStore,
                fatal,
                task -> DaemonThreads.start("raftkv-fence", task));
    }

    /** @param stopExecutor stops the engine in the background, so that hello responses are not blocked */
    public NodeFencer(
            NodeIdentity self,
            RaftEngine engine,
            ServingGate gate,
            BooleanSupplier hasAppliedOwnJoin,
            FenceStore fenceStore,
            Consumer<Throwable> fatal,
            Executor stopExecutor) {
        this.self = self;
        this.engine = engine;
        this.gate = gate;
        this.hasAppliedOwnJoin = hasAppliedOwnJoin;
        this.fenceStore = fenceStore;
        this.fatal = fatal;
        this.stopExecutor = stopExecutor;
    }

    /** Sets the engine to stop when the node is fenced. Stops it immediately if the node is already fenced. */
    public synchronized void attachEngine(RaftEngine started) {
        engine = started;
        if (fenced) {
            stopEngine();
        }
    }

    /** Returns whether this node must no longer participate in Raft. */
    public boolean isFenced() {
        return fenced;
    }

    /** Evaluates a response to this node's own hello. Thread-safe. */
    public synchronized void onHelloResponse(PeerHello response) {
        // Read the status second, so that its log contains the join if the join is applied.
        boolean joined = hasAppliedOwnJoin.getAsBoolean();
        applyVerdict(FencingPolicy.evaluate(self, engine.status(), joined, response), response);
    }

    private void applyVerdict(Verdict verdict, PeerHello peerHello) {
        switch (verdict) {
            case FINE -> resume(peerHello);
            case FOREIGN -> warnOnce(peerHello);
            case AHEAD -> suspend(peerHello);
            case SUPERSEDED -> supersede(peerHello);
            case REMOVED -> {
                boolean first = fence(NotServingReason.REMOVED, peerHello.nodeId(), removed(self, peerHello.nodeId()));
                persistFence(first, FenceReason.REMOVED, peerHello);
            }
            case OLD_COPY -> rejectDataDir(peerHello, FenceReason.OLD_COPY);
            case OTHER_INSTANCE -> rejectDataDir(peerHello, FenceReason.OTHER_INSTANCE);
        }
    }

    /** Returns the reason that this data directory must not be used, if a member reported one. */
    Optional<String> dataDirProblem() {
        return Optional.ofNullable(dataDirProblem);
    }

    /**
     * Fences the data directory and persists the decision. Restarts would otherwise destroy the evidence: each
     * increments the boot counter, even in a stale directory, until it exceeds the value that members have seen. An
     * automatically restarted service gets there within a minute.
     */
    private void rejectDataDir(PeerHello peerHello, FenceReason kind) {
        HealthProblem problem = dataDirProblem(self, kind, peerHello.nodeId());
        dataDirProblem = problem.message();
        boolean first = fence(NotServingReason.DISOWNED, peerHello.nodeId(), problem);
        persistFence(first, kind, peerHello);
    }

    /** Describes why this data directory must not be used, as reported to an earlier process. */
    static HealthProblem dataDirProblem(NodeIdentity self, FenceReason kind, String reportedBy) {
        return switch (kind) {
            case OLD_COPY ->
                new HealthProblem(
                        HealthProblem.OLD_COPY,
                        self.nodeId() + " runs on an old copy of its data directory: " + reportedBy
                                + " has seen it in a later state. It may be missing votes and entries that it"
                                + " acknowledged",
                        ReplaceRemedy.of(self.nodeId())
                                + ". If this host is a clone and the original is healthy, stop this agent instead");
            case OTHER_INSTANCE ->
                new HealthProblem(
                        HealthProblem.REPLACED,
                        "the member " + self.nodeId() + " has another data directory now, according to " + reportedBy
                                + ": this one, instance " + self.instanceId() + ", was replaced",
                        ReplaceRemedy.of(self.nodeId()));
            case SUPERSEDED, REMOVED ->
                throw new IllegalArgumentException("this kind of fencing does not prevent startup: " + kind);
        };
    }

    /**
     * Fences a node whose state differs from the majority's, since its responses would be wrong, especially as leader.
     * The fence is not persisted, because a restart rebuilds the state.
     */
    public synchronized void onDivergence(HealthProblem problem) {
        fence(NotServingReason.DIVERGED, "state hashes", problem);
    }

    /**
     * Fences a node whose files were deleted, which leaves nowhere to persist the fence. A leader prompts its successor
     * to campaign as the engine stops.
     */
    public synchronized void onDataDirDeleted(HealthProblem problem) {
        fence(NotServingReason.DELETED, "itself", problem);
    }

    private void suspend(PeerHello peerHello) {
        Long before = higherEpochMembers.put(peerHello.nodeId(), peerHello.epoch());
        if (fenced || before != null && before == peerHello.epoch()) {
            return;
        }
        closeSuspended();
        persistSuspension();
        log.warn(
                "node suspended told_by={} text=\"{}\"",
                peerHello.nodeId(),
                suspended().text());
    }

    /** Restores the suspension that an earlier process persisted, before any peer is contacted. */
    public synchronized void restoreSuspension(List<HigherEpochMember> members) {
        members.forEach(member -> higherEpochMembers.put(member.nodeId(), member.epoch()));
        if (!higherEpochMembers.isEmpty()) {
            closeSuspended();
            log.warn(
                    "node still suspended after restart text=\"{}\"",
                    suspended().text());
        }
    }

    private void resume(PeerHello peerHello) {
        if (higherEpochMembers.remove(peerHello.nodeId()) != null) {
            updateSuspension("told_by=" + peerHello.nodeId());
        }
    }

    /**
     * Lifts suspensions caused by non-members, which are never contacted again and would otherwise suspend this node
     * forever. These are removed members, and configured peers that were contacted before this node had member records.
     * A missing record proves nothing until this node has applied its own join.
     */
    public synchronized void dropFormerMembers(MemberRecords records) {
        if (higherEpochMembers.isEmpty()) {
            return;
        }
        boolean changed =
                higherEpochMembers.keySet().removeAll(records.tombstones().keySet());
        if (hasAppliedOwnJoin.getAsBoolean()) {
            changed |= higherEpochMembers.keySet().retainAll(records.members().keySet());
        }
        if (changed) {
            updateSuspension("members=" + records.members().keySet());
        }
    }

    /** Persists the change before opening the gate, so that a crash cannot reinstate a lifted suspension. */
    private void updateSuspension(String cause) {
        persistSuspension();
        if (higherEpochMembers.isEmpty()) {
            gate.open(NotServingReason.SUSPENDED);
            log.info("node no longer suspended {}", cause);
        } else {
            closeSuspended();
        }
    }

    private void closeSuspended() {
        gate.close(NotServingReason.SUSPENDED, suspended());
    }

    private HealthProblem suspended() {
        String members = higherEpochMembers.entrySet().stream()
                .map(entry -> entry.getKey() + " in epoch " + entry.getValue())
                .collect(Collectors.joining(", "));
        String ids = String.join(", then ", higherEpochMembers.keySet());
        return new HealthProblem(
                HealthProblem.SUSPENDED,
                "seen of cluster " + self.clusterId() + ": " + members
                        + ", which had no leader when it was last seen; this node is in epoch " + self.epoch()
                        + " and serves no clients until that is clear",
                "start the other members of that epoch; or, if " + String.join(", ", higherEpochMembers.keySet())
                        + " should not be in the cluster, stop it and run raftkvctl remove " + ids);
    }

    private void persistSuspension() {
        List<HigherEpochMember> members = higherEpochMembers.entrySet().stream()
                .map(entry -> new HigherEpochMember(entry.getKey(), entry.getValue()))
                .toList();
        try {
            fenceStore.saveSuspension(members);
        } catch (IOException e) {
            fatal.accept(e);
        }
    }

    private void supersede(PeerHello peerHello) {
        boolean first = fence(
                NotServingReason.SUPERSEDED,
                peerHello.nodeId(),
                superseded(self, peerHello.epoch(), peerHello.nodeId()));
        persistFence(first, FenceReason.SUPERSEDED, peerHello);
    }

    /** Restores the fence that an earlier process persisted in this data directory. */
    static void restoreFence(NodeIdentity self, FenceRecord fence, ServingGate gate) {
        switch (fence.kind()) {
            case SUPERSEDED -> gate.close(NotServingReason.SUPERSEDED, superseded(self, fence.epoch(), fence.toldBy()));
            case REMOVED -> gate.close(NotServingReason.REMOVED, removed(self, fence.toldBy()));
            case OLD_COPY, OTHER_INSTANCE ->
                gate.close(NotServingReason.DISOWNED, dataDirProblem(self, fence.kind(), fence.toldBy()));
        }
    }

    private static HealthProblem superseded(NodeIdentity self, long byEpoch, String reportedBy) {
        return new HealthProblem(
                HealthProblem.SUPERSEDED,
                "superseded: this node is in epoch " + self.epoch() + " of cluster " + self.clusterId()
                        + ", which continues in epoch " + byEpoch + " (according to " + reportedBy + ")",
                ReplaceRemedy.of(self.nodeId()));
    }

    private static HealthProblem removed(NodeIdentity self, String reportedBy) {
        return new HealthProblem(
                HealthProblem.REMOVED,
                "removed: " + self.nodeId() + " was removed from the cluster (according to " + reportedBy + ")",
                "to add it back, " + ReplaceRemedy.of(self.nodeId()));
    }

    private void persistFence(boolean first, FenceReason kind, PeerHello peerHello) {
        if (!first) {
            return;
        }
        try {
            fenceStore.saveFence(kind, peerHello.epoch(), peerHello.nodeId());
        } catch (IOException e) {
            fatal.accept(e);
        }
    }

    /** @return false if the node was already fenced for this reason */
    private boolean fence(NotServingReason reason, String reportedBy, HealthProblem problem) {
        if (gate.isClosed(reason)) {
            return false;
        }
        gate.close(reason, problem);
        log.error("node fenced reason={} told_by={} text=\"{}\"", reason, reportedBy, problem.text());
        stopParticipating();
        return true;
    }

    /** Stops this node's participation in the Raft group without changing the gate. */
    public synchronized void stopParticipating() {
        if (!fenced) {
            fenced = true;
            stopEngine();
        }
    }

    private void stopEngine() {
        stopExecutor.execute(engine::close);
    }

    private void warnOnce(PeerHello peerHello) {
        if (foreignNodes.size() < 100 && foreignNodes.add(peerHello.nodeId() + peerHello.clusterId())) {
            log.warn(
                    "agent belongs to another cluster node_id={} address={} its_cluster={} ours={}",
                    peerHello.nodeId(),
                    peerHello.address(),
                    peerHello.clusterId(),
                    self.clusterId());
        }
    }

    /**
     * Decides whether another agent's hello requires fencing this node. Has no side effects; {@link NodeFencer} acts on
     * the result.
     */
    static final class FencingPolicy {
        private FencingPolicy() {}

        /** The result of an evaluation. If several apply, the most permanent is chosen. */
        enum Verdict {
            /** No action is needed. */
            FINE,
            /** The peer belongs to another cluster. */
            FOREIGN,
            /** A member is in a higher epoch that has no leader. This is inconclusive but cannot be ignored. */
            AHEAD,
            /** The cluster has moved to a higher epoch that has a leader. */
            SUPERSEDED,
            /** The cluster removed this node. */
            REMOVED,
            /** This data directory is stale: members have seen it with a later boot ID or a longer log. */
            OLD_COPY,
            /** The member record for this node's ID refers to another data directory. */
            OTHER_INSTANCE
        }

        private static Verdict evaluateEpoch(NodeIdentity self, PeerHello other) {
            if (!self.clusterId().toString().equals(other.clusterId())) {
                return Verdict.FOREIGN;
            }
            if (other.epoch() <= self.epoch()) {
                return Verdict.FINE;
            }
            return "Leader".equals(other.state()) || other.leaderAddress() != null ? Verdict.SUPERSEDED : Verdict.AHEAD;
        }

        /**
         * Evaluates a hello response, which contains the peer's record of this node. Only responses are evaluated,
         * because they come from an address in this node's member records. An unsolicited hello proves nothing.
         *
         * @param hasAppliedOwnJoin whether this node's applied state contains this data directory's member record
         */
        static Verdict evaluate(
                NodeIdentity self, EngineStatus localStatus, boolean hasAppliedOwnJoin, PeerHello response) {
            Verdict byEpoch = evaluateEpoch(self, response);
            RecordedPeerState recorded = response.you();
            if (byEpoch != Verdict.FINE || recorded == null || response.epoch() < self.epoch()) {
                return byEpoch;
            }
            boolean sameInstance = self.instanceId().equals(recorded.instanceId());
            // A record can only lag and boot IDs only increase, so this is conclusive from any peer.
            if (sameInstance
                    && recorded.bootId() != null
                    && BootIdCodec.indicatesStaleDataDir(recorded.bootId(), self.bootId())) {
                return Verdict.OLD_COPY;
            }
            if (recorded.reached() != null
                    && self.instanceId().equals(recorded.reached().instanceId())
                    && recorded.reached().index() > localStatus.lastLogIndex()) {
                return Verdict.OLD_COPY;
            }
            if (!isAuthoritative(localStatus, hasAppliedOwnJoin, response)) {
                return Verdict.FINE;
            }
            if (recorded.removed()) {
                return Verdict.REMOVED;
            }
            return recorded.instanceId() != null && !sameInstance ? Verdict.OTHER_INSTANCE : Verdict.FINE;
        }

        /**
         * Returns whether the peer's records are certain to be newer than this node's membership. A leader is trusted
         * unless this node follows a different one, since it may have been deposed without knowing.
         *
         * <p>A lagging member may not know of this node's join. A non-leader is therefore trusted only if this node has
         * no leader, this node has applied its own join, and the peer has applied this node's entire log. This node's
         * applied index is not a valid bound: after a simultaneous restart, all members are at their snapshots, whose
         * records may predate this node's join or replacement. The log is not a valid bound until it contains the join,
         * because a newly admitted node's log is empty.
         */
        private static boolean isAuthoritative(
                EngineStatus localStatus, boolean hasAppliedOwnJoin, PeerHello response) {
            if ("Leader".equals(response.state())) {
                return localStatus
                        .leader()
                        .map(PeerAddress::toString)
                        .map(response.address()::equals)
                        .orElse(true);
            }
            return localStatus.leader().isEmpty()
                    && hasAppliedOwnJoin
                    && response.appliedIndex() >= localStatus.lastLogIndex();
        }
    }
}
