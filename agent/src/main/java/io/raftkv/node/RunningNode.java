package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.api.access.TokenApi;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.auth.TokenLookup;
import io.raftkv.command.Command;
import io.raftkv.command.LogPosition;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.MemoryBudget;
import io.raftkv.limit.LimitLog;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.ClusterRecordCache;
import io.raftkv.node.cluster.FeatureActivator;
import io.raftkv.node.cluster.FeatureGate;
import io.raftkv.node.cluster.GatedFeature;
import io.raftkv.node.cluster.LeaderExecutor;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.LeaseService;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.OperationLeaseCache;
import io.raftkv.node.cluster.OperationLeaseService;
import io.raftkv.node.cluster.PlacementStore;
import io.raftkv.node.cluster.RaftRecordService;
import io.raftkv.node.cluster.RecordService;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.event.EventBacklog;
import io.raftkv.node.event.RaftEventLog;
import io.raftkv.node.expiry.ExpiryScheduler;
import io.raftkv.node.expiry.ExpiryTracker;
import io.raftkv.node.expiry.RaftSessionService;
import io.raftkv.node.expiry.SessionService;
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
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.member.ClusterView;
import io.raftkv.node.member.CompactionSupportTask;
import io.raftkv.node.member.EpochInitializer;
import io.raftkv.node.member.HelloHandler;
import io.raftkv.node.member.JoinProbe;
import io.raftkv.node.member.JoinProcedure;
import io.raftkv.node.member.LeadershipTransferProcedure;
import io.raftkv.node.member.MembershipReconciler;
import io.raftkv.node.member.MembershipService;
import io.raftkv.node.member.PlacementTask;
import io.raftkv.node.member.PromoteProcedure;
import io.raftkv.node.member.RemoveProcedure;
import io.raftkv.node.member.VoterDiskMonitor;
import io.raftkv.node.revision.HistoryBatchLimit;
import io.raftkv.node.token.PreservedTokens;
import io.raftkv.node.token.RaftTokenService;
import io.raftkv.node.token.ReplicatedTokenStore;
import io.raftkv.node.token.TokenService;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.node.write.WriteThrottle;
import io.raftkv.raft.BatchLimit;
import io.raftkv.raft.EngineOptions;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Proposer;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles, starts and stops the components of a node whose files have been prepared. */
public final class RunningNode implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RunningNode.class);
    /** A system property for tests, which cannot write 100,000 entries to trigger a replica comparison. */
    private static final String STATE_HASH_INTERVAL = "raftkv.stateHashInterval";

    private static final Duration PEER_QUERY_TIMEOUT = Duration.ofSeconds(2);
    // A short replay at the next start does not justify delaying shutdown for a snapshot.
    private static final long FINAL_SNAPSHOT_OPERATIONS_MIN = 2_000;
    private static final Duration FINAL_SNAPSHOT_TIME_MIN = Duration.ofSeconds(5);

    private final NodeResources parts;
    private final ServingGate gate = new ServingGate();
    private final MemberRecordCache directory = new MemberRecordCache();
    private final ReplicatedTokenStore access;
    private final RaftTokenService tokens;
    private final PeerUrlSupplier peerUrls;
    private final OperationLeaseCache leaseRecord = new OperationLeaseCache();
    private final ClusterRecordCache recordCache = new ClusterRecordCache();
    private final PlacementStore placementStore = new PlacementStore(recordCache, directory);
    private final RecordService records;
    private final RaftEventLog eventLog;
    private final MatchIndexCache matchIndexStore = new MatchIndexCache();
    private final PeerHelloCache peers = new PeerHelloCache(System::nanoTime);
    private final DiskReserveGuard reserve;
    private final DataDirMonitor dataDirMonitor;
    private final VoterDiskMonitor voterDiskMonitor;
    private final ReplicatedStateMachine state;
    private final Optional<WatchHub> watches;
    private final EngineEventDispatcher events;
    private final ReaderPool readers = new ReaderPool();
    private final LimitLog limitLog = new LimitLog(System::nanoTime);
    private final ScannerPool scanners = new ScannerPool(limitLog);
    private final NodeFencer fence;
    private final RaftEngine engine;
    private final Proposer proposer;
    private final LeadershipTransferProcedure transfer;
    private final LeaderExecutor leaderExecutor;
    private final DrainController drainController;
    private final OperationLeaseService leases;
    private final SnapshotScheduler snapshots;
    private final SpaceReclaimer reclaimer;
    private final BackupLogRetention backupRetention;
    private final BackupPositionService backupPositions;
    private final StallMonitor stalls;
    private final HelloSender exchange;
    private final MaintenanceTasks maintenanceTasks;
    private final ReplicatedKvService keyValues;
    private final ExpiryTracker expiryState;
    private final ExpiryScheduler expiry;
    private final RaftSessionService raftSessionService;
    private final ConsulServices consul;
    private final RevisionServices revisions;
    private final MembershipService membership;
    private final LocalNodeService status;

    /** Starts the engine with these options. */
    @FunctionalInterface
    public interface EngineStarter {
        RaftEngine start(EngineOptions options) throws IOException;
    }

    /**
     * Starts the node. On return, it either participates in its cluster or is inactive for a reason that its health
     * check reports.
     *
     * @param onFatalError exits the process
     * @throws StartRefusedException if members report that this data directory must not be used
     * @throws IOException if the engine cannot start
     */
    public static RunningNode start(
            NodeResources parts,
            EngineStarter starter,
            PeerClient client,
            NodeListener listener,
            VersionResponse version,
            Consumer<Throwable> onFatalError)
            throws IOException, StartRefusedException {
        return new RunningNode(parts, starter, client, listener, version, onFatalError);
    }

    private RunningNode(
            NodeResources parts,
            EngineStarter starter,
            PeerClient client,
            NodeListener listener,
            VersionResponse version,
            Consumer<Throwable> onFatalError)
            throws IOException, StartRefusedException {
        AgentConfig config = parts.config();
        NodeIdentity self = parts.self();
        Duration timeout = config.limits().requestTimeout();
        ComponentOptionsFactory options = new ComponentOptionsFactory(config);
        Duration contactWindow = options.contactWindow();
        this.parts = parts;
        gate.close(NotServingReason.STARTING, new HealthProblem(HealthProblem.STARTING, "this node is starting"));
        ReadCache cache = new ReadCache(
                config.cache().enabled(),
                config.cache().maxSize(),
                MemoryBudget.of(config, Runtime.getRuntime().maxMemory()).readCacheBytes(),
                config.cache().ttl());
        reserve = new DiskReserveGuard(
                self.nodeId(),
                parts.disk(),
                config.storage().dataDir(),
                config.storage().reserveBytes());
        reserve.measure();
        directory.load(parts.state());
        access = new ReplicatedTokenStore(self.nodeId(), self.clusterId().toString(), gate::fenceRejection);
        access.load(parts.state());
        PreservedTokens carried =
                new PreservedTokens(parts.disk(), config.storage().dataDir());
        peerUrls = new PeerUrlSupplier(
                self, directory, matchIndexStore, config.raft().joinAddr());
        leaseRecord.load(parts.state());
        recordCache.load(parts.state());
        matchIndexStore.load(parts.state());
        expiryState = new ExpiryTracker(parts.state(), System::nanoTime);
        expiryState.load(parts.state());
        expiryState.revisions().onLoss(listener::historyLost);
        matchIndexStore.scanWal(
                parts.wal().wal(), parts.state().header().applied().index());
        LocalMembership localMembership = new LocalMembership(
                self, directory, matchIndexStore, parts.wal().wal(), this::reflected);
        fence = new NodeFencer(
                self,
                localMembership,
                gate,
                parts.identityFile(),
                onFatalError,
                task -> DaemonThreads.start("raftkv-fence", task));
        fence.restore(parts.fenceEvidence());
        dataDirMonitor = new DataDirMonitor(
                self.nodeId(),
                config.storage().dataDir(),
                this::pathsReferToOwnFiles,
                this::isClusterSafeWithoutThisNode,
                fence::onDataDirDeleted);
        DivergenceDetector divergenceDetector = new DivergenceDetector(
                self.nodeId(), directory::voters, fence::onDivergence, listener::divergenceChanged);
        state = new HashRecordingStateMachine(
                new PersistentStateMachine(
                        parts.disk(),
                        parts.state(),
                        parts.snapshots(),
                        SnapshotMemberResolver.origin(self),
                        config.storage().snapshotsKeep()),
                divergenceDetector,
                Long.getLong(STATE_HASH_INTERVAL, DivergenceDetector.INTERVAL_ENTRIES));
        WatchNodeAdapter watched = new WatchNodeAdapter(gate, expiryState.revisions(), limitLog);
        watches = options.watches()
                .map(limits -> new WatchHub(watched, parts.state().header().revision(), limits));
        events = new EngineEventDispatcher(
                parts.state(),
                cache,
                List.of(directory, access, leaseRecord, recordCache, matchIndexStore, expiryState),
                watches,
                listener,
                dataDirMonitor.engineFailureHandler(onFatalError, fence::stopParticipating));

        LongSupplier appliedIndex = () -> state.header().applied().index();
        BackupLagMeter backupLag = new BackupLagMeter(parts.wal().wal(), appliedIndex, System::currentTimeMillis);
        backupRetention = new BackupLogRetention(
                self, config.wal(), parts.wal().wal(), recordCache, backupLag, reserve, appliedIndex);
        long lastIndexAtStart = parts.wal().wal().lastIndex();
        engine = mayParticipate(client)
                ? starter.start(options.engine(parts, state, matchIndexStore::matchIndexOf, events))
                : stoppedEngine();
        fence.attachEngine(engine);
        ReplayTimer replay = new ReplayTimer(engine, lastIndexAtStart, listener, System::nanoTime);
        LeaderTracker leaderTracker = new LeaderTracker(engine, directory);
        events.onNewLeader(leaderTracker::announceNewLeader);
        BatchLimit batchLimit = new HistoryBatchLimit(
                parts.state(), expiryState.revisions()::isEnabled, () -> engine.isLeaderInTerm(events.leadingTerm()));
        proposer = new Proposer(
                engine, options.proposer(), System::currentTimeMillis, expiryState::reading, batchLimit, listener);
        CommandSubmitter writer = new CommandSubmitter(proposer, leaderTracker::writeFailure, timeout);
        ClusterView view = new ClusterView(self, engine, directory, peers, matchIndexStore, contactWindow);
        transfer = new LeadershipTransferProcedure(engine, view, leaderTracker, contactWindow, timeout);
        BooleanSupplier upToDate = () -> events.leadsIn(engine.status().term());
        MembershipWriter changes = new MembershipWriter(engine, writer, leaderTracker, upToDate, timeout);
        EventBacklog backlog = new EventBacklog(parts.disk(), config.storage().dataDir(), config.audit());
        boolean eventsPreserved = backlog.preserved().isPresent();
        eventLog = new RaftEventLog(
                self.clusterId(),
                self.nodeId(),
                parts.state(),
                backlog,
                new EventLogNodeAdapter(
                        self, engine, gate, leaderTracker, directory, writer, client, this::diskSpaceError));
        EpochInitializer epoch = new EpochInitializer(
                self,
                engine,
                parts.state(),
                directory,
                leaseRecord,
                () -> Stream.concat(
                                access.forNewEpoch(carried.tokens()).stream(),
                                placementStore.forNewEpoch(self.nodeId()).stream())
                        .toList(),
                origin -> listener.epochOpening(origin, eventsPreserved),
                timeout);
        JoinProcedure joining = new JoinProcedure(
                self,
                config.raft().enabled(),
                directory,
                changes,
                new JoinProbe(client, new StartupFenceCheck(self, parts.state().header(), client)::localHello),
                this::raisedFormats,
                this::prepareForNewMember);
        RemoveProcedure removal = new RemoveProcedure(self, directory, changes, transfer);
        PromoteProcedure promotion = new PromoteProcedure(directory, changes);
        MembershipReconciler reconciler =
                new MembershipReconciler(self, directory, changes, epoch, promotion, removal, upToDate);
        leaderExecutor = new LeaderExecutor(onFatalError);
        leases = new OperationLeaseService(
                leaseRecord, changes, leaderExecutor, gate, System::nanoTime, System::currentTimeMillis);
        PlacementTask placement = new PlacementTask(
                self,
                placementStore,
                view,
                changes,
                transfer,
                () -> upToDate.getAsBoolean() && epoch.isOpen(),
                () -> leases.activeOperation().isPresent(),
                listener,
                System::nanoTime);
        leaderExecutor.addPeriodicTask(placement);
        leaderExecutor.addPeriodicTask(reconciler::reconcile);
        voterDiskMonitor = new VoterDiskMonitor(self, this::storage, engine, view, transfer, System::nanoTime);
        leaderExecutor.addPeriodicTask(voterDiskMonitor::check);
        reclaimer = new SpaceReclaimer(parts, engine, reserve, backupRetention, gate, onFatalError);
        leaderExecutor.addPeriodicTask(
                new CompactionSupportTask(self.nodeId(), this::storage, view, changes, expiryState.revisions()));
        stalls = new StallMonitor(config.storage().dataDir(), engine, proposer::hasEntriesInFlight, view::isStalled);
        drainController = new DrainController(self, gate, transfer, leaderExecutor);
        leaderExecutor.addPeriodicTask(leases::observeRenewal);
        records = new RaftRecordService(recordCache, changes, leaderExecutor, gate);
        tokens = new RaftTokenService(
                self, access, directory, changes, leaderExecutor, gate, events::revision, Clock.systemUTC());
        MatchIndexRecorder matchIndexRecorder = new MatchIndexRecorder(
                self,
                engine,
                parts.wal().wal(),
                directory,
                matchIndexStore,
                changes,
                upToDate,
                () -> parts.state().header().revision(),
                System::nanoTime);
        leaderExecutor.addPeriodicTask(matchIndexRecorder::recordIfDue);
        leaderExecutor.addPeriodicTask(drainController::yieldLeadership);
        HelloHandler helloHandler = new HelloHandler(
                self,
                engine,
                directory,
                () -> events.applied().index(),
                gate,
                divergenceDetector,
                matchIndexStore,
                peers,
                localMembership::members,
                reconciler,
                this::storage);
        FencingPeerUrlSupplier loggedMembers =
                new FencingPeerUrlSupplier(self, peerUrls, matchIndexStore, state::header);
        HelloClient hellos = fence.evaluating(client::hello);
        exchange = new HelloSender(hellos, loggedMembers::urls, helloHandler::localHello, helloHandler::onResponse);
        HelloVerifier peerVerification = new HelloVerifier(
                self,
                config.tls().acceptsPlaintext(),
                directory,
                hellos,
                helloHandler::localHello,
                helloHandler::onResponse,
                System::nanoTime);
        WriteThrottle throttle = new WriteThrottle(timeout, System::nanoTime, listener::writeThrottled);
        snapshots = new SnapshotScheduler(
                engine,
                state,
                options.snapshots(self.nodeId()),
                reserve,
                parts.wal().wal()::deletableBytes,
                parts.wal().wal()::recordBytes,
                throttle,
                listener);
        SnapshotScrubber scrub = new SnapshotScrubber(
                parts.disk(), parts.snapshots(), state::newestSnapshot, listener, System::nanoTime);
        maintenanceTasks = new MaintenanceTasks(
                gate,
                epoch,
                replay,
                scrub,
                List.of(
                        reserve::measure,
                        dataDirMonitor::check,
                        snapshots::check,
                        scrub::scrubIfDue,
                        fence::dropFormerMembers,
                        () -> checkAccessCaughtUp(epoch, carried)),
                onFatalError);

        Function<Supplier<Optional<ApiException>>, ReplicatedKvService> keysBehind =
                servingError -> new ReplicatedKvService(
                        engine,
                        writer,
                        throttle,
                        parts.state(),
                        cache,
                        servingError,
                        () -> expiryState.consul().isPresent(),
                        this::diskSpaceError,
                        leaderTracker,
                        readers,
                        scanners::forClient,
                        timeout);
        keyValues = keysBehind.apply(gate::rejection);

        FeatureGate features = new FeatureGate(directory, changes, writer, leases, leaderExecutor, gate);
        FeatureActivator formats =
                new FeatureActivator(features, GatedFeature.TTL, Command.Expire.TICK, expiryState::isInUse);
        ReadIndexBatcher rounds =
                new ReadIndexBatcher(new ReadBarrier(engine, timeout)::await, ReadIndexBatcher.MIN_INTERVAL_NANOS);
        ExpiryNodeAdapter expiryNode = new ExpiryNodeAdapter(
                engine, gate::rejection, leaderTracker, rounds, writer, formats, this::diskSpaceError);
        expiry = new ExpiryScheduler(expiryState, expiryNode, System::nanoTime);
        raftSessionService = new RaftSessionService(expiryState, expiryNode, expiry, parts.state(), readers, limitLog);
        ReplicatedKvService keysIgnoringDrain = keysBehind.apply(gate::rejectionIgnoringDrain);
        watched.attach(engine, leaderTracker, keyValues, keysIgnoringDrain, timeout);
        consul = new ConsulServices(
                expiryState::consul,
                features,
                keysIgnoringDrain,
                keysIgnoringDrain,
                raftSessionService.admittedBy(new ExpiryNodeAdapter(
                        engine,
                        gate::rejectionIgnoringDrain,
                        leaderTracker,
                        rounds,
                        writer,
                        formats,
                        this::diskSpaceError)));
        revisions = new RevisionServices(
                expiryState.revisions()::record,
                state::header,
                features,
                new FeatureActivator(
                        features,
                        GatedFeature.NESTING,
                        Command.RangeTransaction.ENABLE_NESTING,
                        expiryState::usesNesting),
                keysIgnoringDrain,
                consul.sessions());
        membership = new MembershipService(
                view,
                gate,
                leaderTracker,
                leaderExecutor,
                joining,
                removal,
                promotion,
                transfer,
                helloHandler,
                peerVerification,
                leases,
                placement);
        StatsCollector statsCollector = new StatsCollector(
                self,
                !config.raft().enabled(),
                config.storage().dataDir(),
                parts.wal().wal(),
                parts.walCounters(),
                cache,
                reserve,
                state::newestSnapshot);
        BackupService backups = new BackupService(
                parts,
                engine,
                state::header,
                () -> KvStateMachine.lineage(parts.state()),
                state::newestSnapshot,
                gate,
                leaderTracker,
                reserve);
        backupPositions = new LocalBackupPositionService(self, backups, backupRetention, backupLag, appliedIndex);
        status = new LocalNodeService(
                self,
                engine,
                state::header,
                view,
                gate,
                divergenceDetector,
                this::storageProblems,
                statsCollector,
                new ManualSnapshotCreator(engine, timeout, () -> logRetentionReason(view), backupRetention::describe),
                backups,
                drainController,
                reclaimer,
                () -> version.withFormats(raisedFormats()));

        events.onLeadership(gained -> {
            expiryState.updateLeadership(events::leadingTerm);
            if (gained) {
                transfer.onLeadershipGained();
                leases.onLeadershipGained();
                leaderExecutor.wake();
            }
        });
        leaderExecutor.start();
        exchange.start();
        maintenanceTasks.start();
        backupRetention.start();
        stalls.start(onFatalError);
        if (!parts.throwaway()) {
            expiry.start();
            reclaimer.start();
            eventLog.start();
        }
    }

    public KvService keyValues() {
        return keyValues;
    }

    public LimitLog limitLog() {
        return limitLog;
    }

    public SessionService sessions() {
        return raftSessionService;
    }

    /** Returns the watch service, or empty if watches are disabled. */
    public Optional<WatchHub> watches() {
        return watches;
    }

    public ConsulServices consul() {
        return consul;
    }

    public RevisionServices revisions() {
        return revisions;
    }

    public ClusterService cluster() {
        return membership;
    }

    public LeaseService leases() {
        return leases;
    }

    public RecordService records() {
        return records;
    }

    public RaftEventLog eventLog() {
        return eventLog;
    }

    /** Returns the description of the operation that holds the lease, as far as this node knows. */
    public Optional<String> runningOperation() {
        // A fenced node never receives the release of the lease.
        return leases.activeOperation()
                .filter(operation -> gate.fenceRejection().isEmpty());
    }

    public BackupPositionService backupPositions() {
        return backupPositions;
    }

    public TokenService tokens() {
        return tokens;
    }

    public TokenLookup access() {
        return access;
    }

    public NodeService status() {
        return status;
    }

    /** Transfers leadership if this node is the leader and another node can take over. */
    public void yieldLeadership() {
        try {
            transfer.transferToBestSuccessor();
        } catch (RuntimeException e) {
            log.warn("could not transfer leadership before stopping reason={}", e.getMessage());
        }
    }

    /** Rejects new requests while in-flight requests continue. Returns when all watches have ended. */
    public void drain() {
        drainController.drainForShutdown();
        watches.ifPresent(WatchHub::awaitEnded);
    }

    private void prepareForNewMember() {
        snapshots.prepareForNewMember();
    }

    /** Takes a final snapshot if the next start would have a long replay and enough time is {@code remaining}. */
    public void takeFinalSnapshot(Duration remaining) {
        boolean worthwhile =
                snapshots.operationsSinceSnapshot() >= FINAL_SNAPSHOT_OPERATIONS_MIN || snapshotHasStaleUrls();
        if (!worthwhile
                || remaining.compareTo(FINAL_SNAPSHOT_TIME_MIN) < 0
                || engine.status().role() == EngineRole.INACTIVE) {
            return;
        }
        try {
            engine.snapshot().get(remaining.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.warn(
                    "could not create a final snapshot, the next start replays the log instead reason={}",
                    e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns whether the snapshot lists outdated member URLs, which the next start would contact before reading its
     * log.
     */
    private boolean snapshotHasStaleUrls() {
        return state.newestSnapshot().stream()
                .flatMap(snapshot -> snapshot.manifest().members().stream())
                .filter(member -> !member.http().isEmpty())
                .anyMatch(member -> directory
                        .contents()
                        .byAddress(member.address())
                        .map(current -> current.value().http())
                        .filter(http -> !http.equals(member.http()))
                        .isPresent());
    }

    /** Stops all components, ending with the log and then the key space. */
    @Override
    public void close() {
        watches.ifPresent(WatchHub::close);
        expiry.close();
        eventLog.close();
        maintenanceTasks.close();
        stalls.close();
        reclaimer.close();
        backupRetention.close();
        exchange.close();
        leaderExecutor.close();
        proposer.close();
        engine.close();
        readers.close();
        scanners.close();
        parts.state().close();
    }

    /** Marks the access records as current once the node has caught up for the first time. */
    private void checkAccessCaughtUp(EpochInitializer epoch, PreservedTokens carried) {
        if (access.isCaughtUp() || !epoch.isOpen()) {
            return;
        }
        carried.delete();
        EngineStatus current = engine.status();
        // The commit index equals the snapshot's index until a leader sends a later one, along with an entry from its
        // own term.
        boolean appliedLeaderEntry =
                current.leader().isPresent() && parts.state().header().applied().term() == current.term();
        if (appliedLeaderEntry && current.appliedIndex() >= current.commitIndex() - Quorum.LAG_MAX
                || current.role() == EngineRole.INACTIVE) {
            access.markCaughtUp();
        }
    }

    /**
     * Returns the formats that the cluster writes in a later version, because a feature that needs it has been used.
     */
    private Map<String, Integer> raisedFormats() {
        Map<String, Integer> raised = new HashMap<>(expiryState.isInUse() ? AgentFormats.WITH_TTL : Map.of());
        if (expiryState.consul().isPresent()) {
            raised.putAll(AgentFormats.WITH_CONSUL);
        }
        if (expiryState.revisions().record().isPresent()) {
            raised.putAll(AgentFormats.WITH_HISTORY);
        }
        if (expiryState.usesNesting()) {
            raised.putAll(AgentFormats.WITH_NESTING);
        }
        if (access.isUsed()) {
            raised.put(TokenApi.FORMAT, TokenApi.FORMAT_VERSION);
        }
        placementStore
                .read()
                .flatMap(Placement::unfinishedSwap)
                .ifPresent(
                        swap -> raised.put(PlacementRecords.FORMAT, swap.cause().format()));
        return raised;
    }

    private PeerStorageStatus storage() {
        return new PeerStorageStatus(
                reserve.freeBytes(),
                reserve.reserveBytes(),
                dataDirMonitor.isLossConfirmed(),
                engine.diskStall().isPresent(),
                reclaimer.isCompacting(),
                reclaimer.purgeRevision().orElse(null),
                reclaimer.isReclaiming());
    }

    /** Returns the error for a request that needs disk space, if this node or the cluster has too little. */
    private Optional<ApiException> diskSpaceError() {
        return reserve.rejection().or(voterDiskMonitor::rejection);
    }

    private List<HealthProblem> storageProblems() {
        List<HealthProblem> problems = new ArrayList<>(stalls.problems());
        dataDirMonitor
                .problem()
                .or(() -> diskSpaceError()
                        .map(rejection -> new HealthProblem(HealthProblem.NO_SPACE, rejection.getMessage())))
                .ifPresent(problems::add);
        return problems;
    }

    /**
     * Describes why the log before a snapshot is retained. It is kept for lagging members while there is ample disk
     * space.
     */
    private Optional<String> logRetentionReason(ClusterView view) {
        List<String> lagging = view.laggingMembers();
        long mebibytes = parts.wal().wal().deletableBytes() >> 20;
        return lagging.isEmpty() || mebibytes == 0 || !reserve.hasHeadroom()
                ? Optional.empty()
                : Optional.of("up to " + mebibytes + " MiB of log are retained for " + String.join(", ", lagging)
                        + " until the next snapshot; a member that is further behind still needs a snapshot transfer");
    }

    private boolean pathsReferToOwnFiles() throws IOException {
        NodeIdentity self = parts.self();
        return parts.identityFile().matches(self.instanceId(), BootIdCodec.counter(self.bootId()))
                && parts.wal().wal().isPresentOnDisk();
    }

    private boolean isClusterSafeWithoutThisNode() {
        exchange.sendAndWait(PEER_QUERY_TIMEOUT);
        return voterDiskMonitor.isSafeWithoutThisNode();
    }

    /**
     * Queries the members before the engine can vote. If they know of a later incarnation of this node, the refusal is
     * final.
     */
    private boolean mayParticipate(PeerClient client) throws StartRefusedException {
        NodeIdentity self = parts.self();
        return new StartupFenceCheck(self, parts.state().header(), client)
                .mayParticipate(peerUrls.beforeStart(parts.membersOnDisk()), PEER_QUERY_TIMEOUT, fence);
    }

    private LogPosition reflected() {
        return events.applied();
    }

    private RaftEngine stoppedEngine() {
        return new StoppedEngine(
                parts.state().header().applied().index(), parts.wal().wal().lastIndex());
    }
}
