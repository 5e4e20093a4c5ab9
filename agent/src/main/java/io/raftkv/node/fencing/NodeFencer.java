package io.raftkv.node.fencing;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.bootstrap.FenceRecord;
import io.raftkv.node.bootstrap.FenceStore;
import io.raftkv.node.bootstrap.HigherEpochMember;
import io.raftkv.node.bootstrap.ReplaceRemedy;
import io.raftkv.node.cluster.BootId;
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
 * Keeps a node silent that the cluster has left behind. The gate closes at once; then the engine is stopped, so that
 * the node neither votes nor stands for election. There is no way back within this process, and where the members will
 * say the same tomorrow, none within this data directory. So it acts on proof alone: answers to this node's own hello,
 * from the addresses in the members' records, and a higher epoch only once somebody leads it. Until then the node
 * serves nobody, over restarts too, and comes back when the member in the higher epoch does, or when it is no member
 * any more. It votes and replicates meanwhile: how else could an operator remove the member that is wrong.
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
    /** Members in a higher epoch that nobody leads, and that epoch. */
    private final Map<String, Long> higherEpochMembers = new TreeMap<>();

    private volatile RaftEngine engine;
    private volatile boolean fenced;
    private volatile String dataDirProblem;

    /**
     * @param engine in place of the real one until {@link #attachEngine}
     * @param hasAppliedOwnJoin whether the applied state holds the record of this very data directory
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

    /** @param stopExecutor runs the end of the engine: answers to hellos must not wait for it */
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

    /** From now on this engine stops when the node is silenced: at once if that came before the engine ran. */
    public synchronized void attachEngine(RaftEngine started) {
        engine = started;
        if (fenced) {
            stopEngine();
        }
    }

    /** Whether this node must not take part any more. */
    public boolean isFenced() {
        return fenced;
    }

    /** Considers an answer to this node's own hello; safe for any thread. */
    public synchronized void onHelloResponse(PeerHello response) {
        applyVerdict(
                FencingPolicy.evaluate(self, engine.status(), hasAppliedOwnJoin.getAsBoolean(), response), response);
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

    /** Why this data directory must not be used, if members said so. */
    Optional<String> dataDirProblem() {
        return Optional.ofNullable(dataDirProblem);
    }

    /**
     * Remembered, or the next starts would wear the proof out: each raises the boot counter, also of an old copy, until
     * it is above the one that members have seen. A service that is started again by itself gets there in a minute.
     */
    private void rejectDataDir(PeerHello peerHello, FenceReason kind) {
        HealthProblem problem = dataDirProblem(self, kind, peerHello.nodeId());
        dataDirProblem = problem.message();
        boolean first = fence(NotServingReason.DISOWNED, peerHello.nodeId(), problem);
        persistFence(first, kind, peerHello);
    }

    /** Why this data directory must not be used, as an earlier process on it was told. */
    static HealthProblem dataDirProblem(NodeIdentity self, FenceReason kind, String reportedBy) {
        return switch (kind) {
            case OLD_COPY ->
                new HealthProblem(
                        HealthProblem.OLD_COPY,
                        self.nodeId() + " runs on an old copy of its data directory: " + reportedBy
                                + " has seen it in a later state. It may be missing votes and entries that it"
                                + " acknowledged",
                        ReplaceRemedy.of(self.nodeId()));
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
     * A majority holds another state: whatever this node answered from its own would be wrong, as a leader above all.
     * Not remembered, because a start builds the state anew.
     */
    public synchronized void onDivergence(HealthProblem problem) {
        fence(NotServingReason.DIVERGED, "state hashes", problem);
    }

    /**
     * Its files were deleted, so there is nothing left where it could be remembered. A leader wakes the next one as its
     * engine stops.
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

    /** Takes up what an earlier process on this data directory saw, before anybody is asked again. */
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
     * Who is no member is not asked again, so what it said last must not hold this node for ever: who was removed, and
     * who was only configured to be asked while this node had no records yet. Before it has applied its own join, a
     * member that is missing in the records proves nothing.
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

    /** Remembered first: a node that serves and dies must not be suspended again by what is over. */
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

    /** Takes up what an earlier process on this data directory was told. */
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

    /** @return whether this was news */
    private boolean fence(NotServingReason reason, String reportedBy, HealthProblem problem) {
        if (gate.isClosed(reason)) {
            return false;
        }
        gate.close(reason, problem);
        log.error("node fenced reason={} told_by={} text=\"{}\"", reason, reportedBy, problem.text());
        stopParticipating();
        return true;
    }

    /** Ends this node's part in its group. The gate stays as it is. */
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

    /** What another agent's hello means for this node. Pure: it decides, {@link NodeFencer} acts. */
    static final class FencingPolicy {
        private FencingPolicy() {}

        /** The outcome, the most final one that applies. */
        enum Verdict {
            /** Nothing that concerns this node. */
            FINE,
            /** The other belongs to another cluster. */
            FOREIGN,
            /** A member is in a higher epoch, which nobody leads at present: not proven, and not to be ignored. */
            AHEAD,
            /** The cluster went on under a higher epoch, and somebody leads it. */
            SUPERSEDED,
            /** The cluster removed this node. */
            REMOVED,
            /** Members saw a later life of this very data directory, or more of its log: this is an old copy of it. */
            OLD_COPY,
            /** The record under this node's id names another data directory. */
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
         * An answer to our hello, with what the other has recorded of us. Only answers are judged: they come from an
         * address that this node asked because its records name it. A hello that comes by itself proves nothing.
         *
         * @param hasAppliedOwnJoin whether the state that this node has applied holds the record of this very data directory
         */
        static Verdict evaluate(
                NodeIdentity self, EngineStatus localStatus, boolean hasAppliedOwnJoin, PeerHello response) {
            Verdict byEpoch = evaluateEpoch(self, response);
            RecordedPeerState recorded = response.you();
            if (byEpoch != Verdict.FINE || recorded == null || response.epoch() < self.epoch()) {
                return byEpoch;
            }
            boolean sameInstance = self.instanceId().equals(recorded.instanceId());
            // A record can only lag, and boot ids only grow: this one is final whoever says it.
            if (sameInstance
                    && recorded.bootId() != null
                    && BootId.indicatesStaleDataDir(recorded.bootId(), self.bootId())) {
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
         * Whether the other's records are newer than this node's membership can be. A leader is believed unless this
         * node follows another one: it may have been deposed and not know it yet.
         *
         * <p>A member that lags may not have heard of this node's join. It is believed only where no leader replicates
         * to this node, where this node has its own join behind it, and when the other has applied all that this node
         * has in its log. What this node has applied is no measure: after a start that is its snapshot, and when all
         * members start at once they all stand there, with the records of before this node's join or replacement. Its
         * log is none before it holds the join: a node that was just let in has an empty one.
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
