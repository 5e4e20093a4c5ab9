package io.raftkv.node;

import io.raftkv.api.HealthProblem;
import io.raftkv.command.LogPosition;
import io.raftkv.config.AgentConfig;
import io.raftkv.datadir.RevisionFloor;
import io.raftkv.limit.LimitLog;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.fencing.DivergenceDetector;
import io.raftkv.node.fencing.LocalMembership;
import io.raftkv.node.fencing.NodeFencer;
import io.raftkv.node.fencing.PeerUrlSupplier;
import io.raftkv.node.token.PreservedTokens;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.util.DaemonThreads;
import io.raftkv.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The components that must exist before the Raft engine starts, because they decide whether it may start, protect the
 * log from its first compaction, or receive the entries that it applies while starting.
 */
final class LocalReplica {
    /** A system property for tests, which cannot write 100,000 entries to trigger a replica comparison. */
    private static final String STATE_HASH_INTERVAL = "raftkv.stateHashInterval";

    final NodeResources resources;
    final PeerClient peerClient;
    final NodeListener listener;
    final Consumer<Throwable> onFatalError;
    final ServingGate gate = new ServingGate();
    final LimitLog limitLog = new LimitLog(System::nanoTime);
    final ReadCache readCache;
    final DiskReserveGuard reserveGuard;
    final SystemRecordCaches caches;
    final PreservedTokens preservedTokens;
    final RevisionFloor revisionFloor;
    final PeerUrlSupplier peerUrlSupplier;
    final LocalMembership localMembership;
    final NodeFencer fencer;
    final DataDirMonitor dataDirMonitor;
    final DivergenceDetector divergenceDetector;
    final ReplicatedStateMachine stateMachine;
    final WatchNodeAdapter watchAdapter;
    final Optional<WatchHub> watchHub;
    final EngineEventDispatcher eventDispatcher;
    final StartupGate startupGate;
    final BackupLagMeter backupLagMeter;
    final BackupLogRetention backupLogRetention;
    private volatile BooleanSupplier safeWithoutThisNode = () -> false;

    LocalReplica(
            NodeResources resources, PeerClient peerClient, NodeListener listener, Consumer<Throwable> onFatalError)
            throws IOException {
        this.resources = resources;
        this.peerClient = peerClient;
        this.listener = listener;
        this.onFatalError = onFatalError;
        AgentConfig config = resources.config();
        ComponentOptionsFactory options = new ComponentOptionsFactory(config);
        NodeIdentity self = resources.self();
        Path dataDir = config.storage().dataDir();
        Wal wal = resources.wal().wal();

        gate.close(NotServingReason.STARTING, new HealthProblem(HealthProblem.STARTING, "this node is starting"));
        readCache = options.readCache();
        reserveGuard = new DiskReserveGuard(
                self.nodeId(), resources.disk(), dataDir, config.storage().reserveBytes());
        reserveGuard.measure();
        caches = new SystemRecordCaches(resources, gate, listener);
        preservedTokens = new PreservedTokens(resources.disk(), dataDir);
        revisionFloor = RevisionFloor.read(resources.disk(), dataDir);

        peerUrlSupplier = new PeerUrlSupplier(
                self, caches.memberCache, caches.matchIndexCache, config.raft().joinAddr());
        localMembership = new LocalMembership(self, caches.memberCache, caches.matchIndexCache, wal, this::cachedUpTo);
        Executor stopExecutor = task -> DaemonThreads.start("raftkv-fence", task);
        fencer = new NodeFencer(self, localMembership, gate, resources.identityFile(), onFatalError, stopExecutor);
        fencer.restore(resources.fenceEvidence());
        dataDirMonitor = new DataDirMonitor(
                self.nodeId(),
                dataDir,
                this::pathsReferToOwnFiles,
                () -> safeWithoutThisNode.getAsBoolean(),
                fencer::onDataDirDeleted);
        divergenceDetector = new DivergenceDetector(
                self.nodeId(), caches.memberCache::voters, fencer::onDivergence, listener::divergenceChanged);

        stateMachine = createStateMachine();
        watchAdapter = new WatchNodeAdapter(gate, caches.expiryTracker.revisions(), limitLog);
        watchHub = options.watches()
                .map(limits ->
                        new WatchHub(watchAdapter, resources.state().header().revision(), limits));
        Consumer<Throwable> onFailure = dataDirMonitor.engineFailureHandler(onFatalError, fencer::stopParticipating);
        eventDispatcher =
                new EngineEventDispatcher(resources.state(), readCache, caches.all(), watchHub, listener, onFailure);
        startupGate =
                new StartupGate(self, gate, () -> resources.state().header().epoch(), localMembership);

        backupLagMeter = new BackupLagMeter(wal, this::appliedIndex, System::currentTimeMillis);
        backupLogRetention = new BackupLogRetention(
                self, config.wal(), wal, caches.clusterRecordCache, backupLagMeter, reserveGuard, this::appliedIndex);
    }

    private ReplicatedStateMachine createStateMachine() throws IOException {
        return new HashRecordingStateMachine(
                new PersistentStateMachine(
                        resources.disk(),
                        resources.state(),
                        resources.snapshots(),
                        SnapshotMemberResolver.origin(resources.self()),
                        resources.config().storage().snapshotsKeep()),
                divergenceDetector,
                Long.getLong(STATE_HASH_INTERVAL, DivergenceDetector.INTERVAL_ENTRIES));
    }

    /** Sets the {@link DataDirMonitor}'s query. Must be called before the maintenance tasks start. */
    void attachPeerQuery(BooleanSupplier safeWithoutThisNode) {
        this.safeWithoutThisNode = safeWithoutThisNode;
    }

    long appliedIndex() {
        return stateMachine.header().applied().index();
    }

    private LogPosition cachedUpTo() {
        return eventDispatcher.applied();
    }

    private boolean pathsReferToOwnFiles() throws IOException {
        NodeIdentity self = resources.self();
        return resources.identityFile().matches(self.instanceId(), BootIdCodec.counter(self.bootId()))
                && resources.wal().wal().isPresentOnDisk();
    }
}
