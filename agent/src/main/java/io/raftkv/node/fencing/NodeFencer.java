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
    private final BooleanSupplier knowsOwnJoin;
    private final FenceStore memory;
    private final Consumer<Throwable> fatal;
    private final Executor aside;
    private final Set<String> foreigners = ConcurrentHashMap.newKeySet();
    /** Members in a higher epoch that nobody leads, and that epoch. */
    private final Map<String, Long> ahead = new TreeMap<>();

    private volatile RaftEngine engine;
    private volatile boolean silenced;
    private volatile String disowned;

    /**
     * @param engine in place of the real one until {@link #watch}
     * @param knowsOwnJoin whether the applied state holds the record of this very data directory
     */
    public NodeFencer(
            NodeIdentity self,
            RaftEngine engine,
            ServingGate gate,
            BooleanSupplier knowsOwnJoin,
            FenceStore memory,
            Consumer<Throwable> fatal) {
        this(self, engine, gate, knowsOwnJoin, memory, fatal, task -> DaemonThreads.start("raftkv-fence", task));
    }

    /** @param aside runs the end of the engine: answers to hellos must not wait for it */
    public NodeFencer(
            NodeIdentity self,
            RaftEngine engine,
            ServingGate gate,
            BooleanSupplier knowsOwnJoin,
            FenceStore memory,
            Consumer<Throwable> fatal,
            Executor aside) {
        this.self = self;
        this.engine = engine;
        this.gate = gate;
        this.knowsOwnJoin = knowsOwnJoin;
        this.memory = memory;
        this.fatal = fatal;
        this.aside = aside;
    }

    /** From now on this engine stops when the node is silenced: at once if that came before the engine ran. */
    public synchronized void watch(RaftEngine started) {
        engine = started;
        if (silenced) {
            stopEngine();
        }
    }

    /** Whether this node must not take part any more. */
    public boolean isSilenced() {
        return silenced;
    }

    /** Considers an answer to this node's own hello; safe for any thread. */
    public synchronized void consider(PeerHello answer) {
        act(FencingPolicy.judge(self, engine.status(), knowsOwnJoin.getAsBoolean(), answer), answer);
    }

    private void act(Verdict verdict, PeerHello by) {
        switch (verdict) {
            case FINE -> resume(by);
            case FOREIGN -> warnOnce(by);
            case AHEAD -> suspend(by);
            case SUPERSEDED -> supersede(by);
            case REMOVED -> {
                boolean first = shut(NotServingReason.REMOVED, by.nodeId(), removed(self, by.nodeId()));
                remember(first, FenceReason.REMOVED, by);
            }
            case OLD_COPY -> disown(by, FenceReason.OLD_COPY);
            case OTHER_INSTANCE -> disown(by, FenceReason.OTHER_INSTANCE);
        }
    }

    /** Why this data directory must not be used, if members said so. */
    Optional<String> disowned() {
        return Optional.ofNullable(disowned);
    }

    /**
     * Remembered, or the next starts would wear the proof out: each raises the boot counter, also of an old copy, until
     * it is above the one that members have seen. A service that is started again by itself gets there in a minute.
     */
    private void disown(PeerHello by, FenceReason kind) {
        HealthProblem problem = disowned(self, kind, by.nodeId());
        disowned = problem.message();
        boolean first = shut(NotServingReason.DISOWNED, by.nodeId(), problem);
        remember(first, kind, by);
    }

    /** Why this data directory must not be used, as an earlier process on it was told. */
    static HealthProblem disowned(NodeIdentity self, FenceReason kind, String toldBy) {
        return switch (kind) {
            case OLD_COPY ->
                new HealthProblem(
                        HealthProblem.OLD_COPY,
                        self.nodeId() + " runs on an old copy of its data directory: " + toldBy
                                + " has seen it in a later state. It may be missing votes and entries that it"
                                + " acknowledged",
                        ReplaceRemedy.of(self.nodeId()));
            case OTHER_INSTANCE ->
                new HealthProblem(
                        HealthProblem.REPLACED,
                        "the member " + self.nodeId() + " has another data directory now, according to " + toldBy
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
    public synchronized void diverged(HealthProblem problem) {
        shut(NotServingReason.DIVERGED, "state hashes", problem);
    }

    /**
     * Its files were deleted, so there is nothing left where it could be remembered. A leader wakes the next one as its
     * engine stops.
     */
    public synchronized void deleted(HealthProblem problem) {
        shut(NotServingReason.DELETED, "itself", problem);
    }

    private void suspend(PeerHello by) {
        Long before = ahead.put(by.nodeId(), by.epoch());
        if (silenced || before != null && before == by.epoch()) {
            return;
        }
        closeSuspended();
        rememberAhead();
        log.warn(
                "node suspended told_by={} text=\"{}\"",
                by.nodeId(),
                suspended().text());
    }

    /** Takes up what an earlier process on this data directory saw, before anybody is asked again. */
    public synchronized void recall(List<HigherEpochMember> members) {
        members.forEach(member -> ahead.put(member.nodeId(), member.epoch()));
        if (!ahead.isEmpty()) {
            closeSuspended();
            log.warn(
                    "node still suspended after restart text=\"{}\"",
                    suspended().text());
        }
    }

    private void resume(PeerHello by) {
        if (ahead.remove(by.nodeId()) != null) {
            noLongerAhead("told_by=" + by.nodeId());
        }
    }

    /**
     * Who is no member is not asked again, so what it said last must not hold this node for ever: who was removed, and
     * who was only configured to be asked while this node had no records yet. Before it has applied its own join, a
     * member that is missing in the records proves nothing.
     */
    public synchronized void look(MemberRecords records) {
        if (ahead.isEmpty()) {
            return;
        }
        boolean forgets = ahead.keySet().removeAll(records.tombstones().keySet());
        if (knowsOwnJoin.getAsBoolean()) {
            forgets |= ahead.keySet().retainAll(records.members().keySet());
        }
        if (forgets) {
            noLongerAhead("members=" + records.members().keySet());
        }
    }

    /** Remembered first: a node that serves and dies must not be suspended again by what is over. */
    private void noLongerAhead(String why) {
        rememberAhead();
        if (ahead.isEmpty()) {
            gate.open(NotServingReason.SUSPENDED);
            log.info("node no longer suspended {}", why);
        } else {
            closeSuspended();
        }
    }

    private void closeSuspended() {
        gate.close(NotServingReason.SUSPENDED, suspended());
    }

    private HealthProblem suspended() {
        String members = ahead.entrySet().stream()
                .map(entry -> entry.getKey() + " in epoch " + entry.getValue())
                .collect(Collectors.joining(", "));
        String ids = String.join(", then ", ahead.keySet());
        return new HealthProblem(
                HealthProblem.SUSPENDED,
                "seen of cluster " + self.clusterId() + ": " + members
                        + ", which had no leader when it was last seen; this node is in epoch " + self.epoch()
                        + " and serves no clients until that is clear",
                "start the other members of that epoch; or, if " + String.join(", ", ahead.keySet())
                        + " should not be in the cluster, stop it and run raftkvctl remove " + ids);
    }

    private void rememberAhead() {
        List<HigherEpochMember> members = ahead.entrySet().stream()
                .map(entry -> new HigherEpochMember(entry.getKey(), entry.getValue()))
                .toList();
        try {
            memory.ahead(members);
        } catch (IOException e) {
            fatal.accept(e);
        }
    }

    private void supersede(PeerHello by) {
        boolean first = shut(NotServingReason.SUPERSEDED, by.nodeId(), superseded(self, by.epoch(), by.nodeId()));
        remember(first, FenceReason.SUPERSEDED, by);
    }

    /** Takes up what an earlier process on this data directory was told. */
    static void closeAgain(NodeIdentity self, FenceRecord fence, ServingGate gate) {
        switch (fence.kind()) {
            case SUPERSEDED -> gate.close(NotServingReason.SUPERSEDED, superseded(self, fence.epoch(), fence.toldBy()));
            case REMOVED -> gate.close(NotServingReason.REMOVED, removed(self, fence.toldBy()));
            case OLD_COPY, OTHER_INSTANCE ->
                gate.close(NotServingReason.DISOWNED, disowned(self, fence.kind(), fence.toldBy()));
        }
    }

    private static HealthProblem superseded(NodeIdentity self, long byEpoch, String toldBy) {
        return new HealthProblem(
                HealthProblem.SUPERSEDED,
                "superseded: this node is in epoch " + self.epoch() + " of cluster " + self.clusterId()
                        + ", which continues in epoch " + byEpoch + " (according to " + toldBy + ")",
                ReplaceRemedy.of(self.nodeId()));
    }

    private static HealthProblem removed(NodeIdentity self, String toldBy) {
        return new HealthProblem(
                HealthProblem.REMOVED,
                "removed: " + self.nodeId() + " was removed from the cluster (according to " + toldBy + ")",
                "to add it back, " + ReplaceRemedy.of(self.nodeId()));
    }

    private void remember(boolean first, FenceReason kind, PeerHello by) {
        if (!first) {
            return;
        }
        try {
            memory.fence(kind, by.epoch(), by.nodeId());
        } catch (IOException e) {
            fatal.accept(e);
        }
    }

    /** @return whether this was news */
    private boolean shut(NotServingReason reason, String toldBy, HealthProblem problem) {
        if (gate.isClosed(reason)) {
            return false;
        }
        gate.close(reason, problem);
        log.error("node fenced reason={} told_by={} text=\"{}\"", reason, toldBy, problem.text());
        silence();
        return true;
    }

    /** Ends this node's part in its group. The gate stays as it is. */
    public synchronized void silence() {
        if (!silenced) {
            silenced = true;
            stopEngine();
        }
    }

    private void stopEngine() {
        aside.execute(engine::close);
    }

    private void warnOnce(PeerHello by) {
        if (foreigners.size() < 100 && foreigners.add(by.nodeId() + by.clusterId())) {
            log.warn(
                    "agent belongs to another cluster node_id={} address={} its_cluster={} ours={}",
                    by.nodeId(),
                    by.address(),
                    by.clusterId(),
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

        private static Verdict judgeEpoch(NodeIdentity self, PeerHello other) {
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
         * @param knowsOwnJoin whether the state that this node has applied holds the record of this very data directory
         */
        static Verdict judge(NodeIdentity self, EngineStatus own, boolean knowsOwnJoin, PeerHello answer) {
            Verdict byEpoch = judgeEpoch(self, answer);
            RecordedPeerState you = answer.you();
            if (byEpoch != Verdict.FINE || you == null || answer.epoch() < self.epoch()) {
                return byEpoch;
            }
            boolean sameInstance = self.instanceId().equals(you.instanceId());
            // A record can only lag, and boot ids only grow: this one is final whoever says it.
            if (sameInstance && you.bootId() != null && BootId.showsOldCopy(you.bootId(), self.bootId())) {
                return Verdict.OLD_COPY;
            }
            if (you.reached() != null
                    && self.instanceId().equals(you.reached().instanceId())
                    && you.reached().index() > own.lastLogIndex()) {
                return Verdict.OLD_COPY;
            }
            if (!isFinal(own, knowsOwnJoin, answer)) {
                return Verdict.FINE;
            }
            if (you.removed()) {
                return Verdict.REMOVED;
            }
            return you.instanceId() != null && !sameInstance ? Verdict.OTHER_INSTANCE : Verdict.FINE;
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
        private static boolean isFinal(EngineStatus own, boolean knowsOwnJoin, PeerHello answer) {
            if ("Leader".equals(answer.state())) {
                return own.leader()
                        .map(PeerAddress::toString)
                        .map(answer.address()::equals)
                        .orElse(true);
            }
            return own.leader().isEmpty() && knowsOwnJoin && answer.appliedIndex() >= own.lastLogIndex();
        }
    }
}
