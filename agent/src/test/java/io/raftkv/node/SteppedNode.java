package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.command.ClockReading;
import io.raftkv.command.LogPosition;
import io.raftkv.config.AgentConfig;
import io.raftkv.datadir.RevisionFloor;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.ClusterRecordCache;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.OperationLeaseCache;
import io.raftkv.node.cluster.PlacementStore;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.fencing.DivergenceDetector;
import io.raftkv.node.fencing.FencingPeerUrlSupplier;
import io.raftkv.node.fencing.HelloClient;
import io.raftkv.node.fencing.HelloSender;
import io.raftkv.node.fencing.HelloVerifier;
import io.raftkv.node.fencing.LocalMembership;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.MatchIndexRecorder;
import io.raftkv.node.fencing.NodeFencer;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.node.fencing.PeerUrlSupplier;
import io.raftkv.node.fencing.StartupFenceCheck;
import io.raftkv.node.fencing.StoppedEngine;
import io.raftkv.node.member.ClusterView;
import io.raftkv.node.member.EpochInitializer;
import io.raftkv.node.member.FakeAgents;
import io.raftkv.node.member.HelloHandler;
import io.raftkv.node.member.JoinProcedure;
import io.raftkv.node.member.LeadershipTransferProcedure;
import io.raftkv.node.member.MembershipReconciler;
import io.raftkv.node.member.MembershipService;
import io.raftkv.node.member.PlacementTask;
import io.raftkv.node.member.PromoteProcedure;
import io.raftkv.node.member.RemoveProcedure;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.node.write.WriteThrottle;
import io.raftkv.raft.BatchLimit;
import io.raftkv.raft.EngineListener;
import io.raftkv.raft.Proposer;
import io.raftkv.raft.ProposerOptions;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.rocks.CheckpointableKeySpace;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * One process of a node, with the components of {@link RunningNode} but without their threads. The caller decides when
 * it sends proposals, exchanges hellos and runs the leader's tasks.
 */
public final class SteppedNode {
    private static final Duration NO_TIME = Duration.ZERO;
    private static final Duration LONG = Duration.ofHours(1);
    /** A simulated transfer has ended when the engine returns, so waiting longer cannot help. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofMillis(1);
    /** A short interval makes the replicas compare their hashes often. */
    private static final long HASH_INTERVAL_ENTRIES = 8;

    private static final int PROPOSE_ATTEMPTS_MAX = 1000;

    private final NodeIdentity self;
    private final CheckpointableKeySpace keySpace;
    private final ServingGate gate = new ServingGate();
    private final MemberRecordCache directory = new MemberRecordCache();
    private final ClusterRecordCache records = new ClusterRecordCache();
    private final MembershipWriter changes;
    private final PlacementTask placement;
    private final DivergenceDetector hashes;
    private final NodeFencer fence;
    private final EngineEventDispatcher events;
    private final StartupGate startupGate;
    private final RaftEngine engine;
    private final LeaderTracker leaderTracker;
    private final Proposer proposer;
    private final JoinProcedure joining;
    private final RemoveProcedure removal;
    private final MembershipReconciler reconciler;
    private final MatchIndexRecorder matchIndexRecorder;
    private final HelloHandler helloHandler;
    private final HelloSender exchange;
    private final MembershipService service;
    private final ReplicatedKvService keyValues;

    /** Creates the engine. It is not called for a fenced node. */
    @FunctionalInterface
    public interface EngineMaker {
        RaftEngine make(ReplicatedStateMachine state, EngineListener listener);
    }

    /** @param bootRandom the random part of this process's boot ID */
    public SteppedNode(
            AgentConfig config,
            PreparedNode prepared,
            Disk disk,
            CheckpointableKeySpace keySpace,
            long bootRandom,
            PeerClient contacts,
            EngineMaker engineMaker,
            LongSupplier clockMillis,
            Consumer<Throwable> fatal)
            throws IOException, StartRefusedException {
        StoredIdentity identity = prepared.identity();
        this.keySpace = keySpace;
        self = new NodeIdentity(
                identity.nodeId(),
                prepared.self(),
                config.server().advertiseHttp(),
                identity.clusterId(),
                identity.epoch(),
                identity.instanceId(),
                BootIdCodec.of(identity.bootCounter(), bootRandom),
                "simulated");
        LongSupplier clockNanos = () -> clockMillis.getAsLong() * 1_000_000;
        gate.close(NotServingReason.STARTING, new HealthProblem(HealthProblem.STARTING, "this node is starting"));
        directory.load(keySpace);
        records.load(keySpace);
        MatchIndexCache matchIndexStore = new MatchIndexCache();
        matchIndexStore.load(keySpace);
        matchIndexStore.scanWal(
                prepared.wal().wal(), keySpace.header().applied().index());
        RaftEngine none = new StoppedEngine(
                keySpace.header().applied().index(), prepared.wal().wal().lastIndex());
        LocalMembership localMembership = new LocalMembership(
                self, directory, matchIndexStore, prepared.wal().wal(), this::appliedPosition);
        fence = new NodeFencer(self, localMembership, gate, prepared.identityFile(), fatal, Runnable::run);
        fence.restore(identity.allEvidence());
        hashes = new DivergenceDetector(self.nodeId(), directory::voters, fence::onDivergence, raised -> {});
        ReplicatedStateMachine state = new HashRecordingStateMachine(
                new PersistentStateMachine(
                        disk,
                        keySpace,
                        prepared.snapshots(),
                        SnapshotMemberResolver.origin(self),
                        config.storage().snapshotsKeep()),
                hashes,
                HASH_INTERVAL_ENTRIES);
        ReadCache cache = new ReadCache(false, 0, 0, NO_TIME);
        events = new EngineEventDispatcher(
                keySpace,
                cache,
                List.of(directory, records, matchIndexStore),
                Optional.empty(),
                NodeListener.NONE,
                fatal);
        startupGate = new StartupGate(self, gate, () -> keySpace.header().epoch(), localMembership);
        PeerUrlSupplier urls = new PeerUrlSupplier(
                self, directory, matchIndexStore, config.raft().joinAddr());
        StartupFenceCheck fenceCheck = new StartupFenceCheck(self, keySpace.header(), contacts);
        engine = fenceCheck.mayParticipate(urls.beforeStart(prepared.membersOnDisk()), NO_TIME, fence)
                ? engineMaker.make(state, events)
                : none;
        fence.attachEngine(engine);

        leaderTracker = new LeaderTracker(engine, directory);
        proposer = Proposer.onDemand(
                engine,
                new ProposerOptions(true, 4, 1 << 20, Duration.ofMillis(5), 1000),
                clockMillis,
                () -> ClockReading.NONE,
                clockNanos,
                BatchLimit.NONE,
                this::proposeQueued);
        CommandSubmitter writer =
                new CommandSubmitter(proposer, version -> Optional.empty(), leaderTracker::writeFailure, LONG);
        PeerHelloCache peers = new PeerHelloCache(clockNanos);
        ClusterView view = new ClusterView(self, engine, directory, peers, new MatchIndexCache(), NO_TIME);
        LeadershipTransferProcedure transfer =
                new LeadershipTransferProcedure(engine, view, leaderTracker, NO_TIME, TRANSFER_TIMEOUT);
        BooleanSupplier upToDate = () -> events.leadsIn(engine.status().term());
        changes = new MembershipWriter(engine, writer, leaderTracker, upToDate, LONG);
        EpochInitializer epoch = new EpochInitializer(
                self,
                engine,
                keySpace,
                directory,
                new OperationLeaseCache(),
                List::of,
                origin -> {},
                RevisionFloor.NONE,
                LONG);
        joining = new JoinProcedure(
                self, Optional.empty(), directory, changes, new FakeAgents(Optional.empty(), false), () -> {});
        removal = new RemoveProcedure(self, directory, changes, transfer);
        PromoteProcedure promotion = new PromoteProcedure(directory, changes);
        reconciler = new MembershipReconciler(self, directory, changes, epoch, promotion, removal, upToDate);
        placement = new PlacementTask(
                self,
                new PlacementStore(records, directory),
                view,
                changes,
                transfer,
                upToDate,
                () -> false,
                NodeListener.NONE,
                clockNanos);
        matchIndexRecorder = new MatchIndexRecorder(
                self,
                engine,
                prepared.wal().wal(),
                directory,
                matchIndexStore,
                changes,
                upToDate,
                () -> keySpace.header().revision(),
                clockNanos);
        helloHandler = new HelloHandler(
                self,
                engine,
                directory,
                () -> events.applied().index(),
                gate,
                hashes,
                matchIndexStore,
                peers,
                localMembership::members,
                reconciler,
                () -> null);
        HelloClient hellos = fence.evaluating(contacts::hello);
        FencingPeerUrlSupplier targets = new FencingPeerUrlSupplier(self, urls, matchIndexStore, keySpace::header);
        exchange = new HelloSender(hellos, targets::urls, helloHandler::localHello, helloHandler::onResponse);
        HelloVerifier helloVerifier = new HelloVerifier(
                self, true, directory, hellos, helloHandler::localHello, helloHandler::onResponse, clockNanos);
        service = new MembershipService(
                null, gate, null, null, null, null, null, null, helloHandler, helloVerifier, null, placement);
        keyValues = new ReplicatedKvService(
                engine,
                writer,
                new WriteThrottle(LONG, clockNanos, () -> {}),
                keySpace,
                cache,
                gate::rejection,
                () -> false,
                Optional::empty,
                leaderTracker,
                Runnable::run,
                client -> Runnable::run,
                LONG);
    }

    private boolean proposeOnSubmit;

    private LogPosition appliedPosition() {
        return events.applied();
    }

    private void proposeQueued() {
        // The simulated clock advances on every read, so a pending batch is due soon.
        for (int attempt = 0; proposeOnSubmit && proposer.queued() > 0 && attempt < PROPOSE_ATTEMPTS_MAX; attempt++) {
            proposer.proposeDue();
        }
    }

    public NodeIdentity self() {
        return self;
    }

    public ServingGate gate() {
        return gate;
    }

    public KvService keyValues() {
        return keyValues;
    }

    public boolean isFenced() {
        return fence.isFenced();
    }

    /** Returns whether a divergent replica was detected. */
    public boolean sawDifferingReplica() {
        return hashes.alarm().isPresent();
    }

    public PeerHello hello(PeerHello from) {
        return service.hello(from, true);
    }

    /** Proposes one pending batch. */
    public boolean propose() {
        return proposer.proposeDue();
    }

    /** Exchanges one round of hellos. */
    public void exchange() {
        exchange.sendAndWait(NO_TIME);
    }

    /** Runs the maintenance tasks that a real node runs every second. */
    public void runMaintenance() {
        fence.dropFormerMembers();
        startupGate.openIfReady();
    }

    /** Runs the leader's reconciliation. The engine must complete each change synchronously. */
    public boolean reconcile() {
        return runSynchronously(() -> {
            reconciler.reconcile();
            matchIndexRecorder.recordIfDue();
            return true;
        });
    }

    /** Runs the leader's placement task, and returns the step that it has chosen, if any. */
    public Optional<PlacementStep> place() {
        try {
            runSynchronously(() -> {
                placement.run();
                return true;
            });
        } catch (ApiException retried) {
            // The leader's executor also continues after a failed step.
        }
        return placement().map(Placement::next);
    }

    public Optional<Placement> placement() {
        return Optional.ofNullable(service.nodes().placement());
    }

    public PromoteResponse swap(String voter, String spare) {
        return asLeader(gate.faultRejection(), () -> placement.swapNow(new PromoteRequest(spare, voter)));
    }

    public boolean putRecord(String name, Object value) {
        return asLeader(gate.faultRejection(), () -> {
            changes.write(List.of(), PlacementStore.put(name, value));
            return true;
        });
    }

    public JoinResponse join(JoinRequest request) {
        return asLeader(gate.faultRejection(), () -> joining.join(request, true));
    }

    public RemoveResponse remove(String nodeId) {
        return asLeader(gate.fenceRejection(), () -> removal.remove(new RemoveRequest(nodeId, null)));
    }

    /** Returns the boot counter that this node has recorded for a member, or 0 if there is none. */
    public long bootCounterOf(String nodeId, String instanceId) {
        var member = directory.contents().members().get(nodeId);
        return member == null || !instanceId.equals(member.value().instanceId())
                ? 0
                : BootIdCodec.counter(member.value().bootId());
    }

    /** Returns false for a new leader that has not applied its predecessors' entries yet. */
    public boolean sharesRecords() {
        return helloHandler.reply(helloHandler.localHello()).you() != null;
    }

    public void stop() {
        proposer.close();
        exchange.close();
    }

    private <T> T asLeader(Optional<ApiException> byGate, java.util.concurrent.Callable<T> request) {
        byGate.or(leaderTracker::notLeader).ifPresent(refusal -> {
            throw refusal;
        });
        return runSynchronously(request);
    }

    /** Runs a request that waits for its own writes, which are therefore proposed as soon as they are submitted. */
    private <T> T runSynchronously(java.util.concurrent.Callable<T> request) {
        proposeOnSubmit = true;
        try {
            return request.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError(e);
        } finally {
            proposeOnSubmit = false;
        }
    }
}
