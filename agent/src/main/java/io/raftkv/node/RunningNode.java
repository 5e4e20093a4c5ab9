package io.raftkv.node;

import io.raftkv.api.node.VersionResponse;
import io.raftkv.auth.TokenLookup;
import io.raftkv.limit.LimitLog;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.cluster.LeaderExecutor;
import io.raftkv.node.cluster.LeaseService;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.RecordService;
import io.raftkv.node.event.RaftEventLog;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.token.TokenService;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.raft.EngineOptions;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.RaftEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles, starts and stops the subsystems of a node whose files have been prepared. Each subsystem creates its
 * components from those of the subsystems before it. This class defines the order in which they run and stop.
 */
public final class RunningNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningNode.class);

    private final LocalReplica replica;
    private final RaftSubsystem raft;
    private final StorageSubsystem storage;
    private final RecordSubsystem records;
    private final MembershipSubsystem membership;
    private final ClientSubsystem clients;
    private final DrainController drainController;
    private final NodeService nodeService;
    private final MaintenanceTasks maintenanceTasks;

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
            NodeResources resources,
            EngineStarter starter,
            PeerClient client,
            NodeListener listener,
            VersionResponse version,
            Consumer<Throwable> onFatalError)
            throws IOException, StartRefusedException {
        LocalReplica replica = new LocalReplica(resources, client, listener, onFatalError);
        RaftSubsystem raft = RaftSubsystem.start(replica, starter);
        RunningNode node = new RunningNode(replica, raft, version);
        node.addLeaderTasks();
        node.startThreads();
        return node;
    }

    private RunningNode(LocalReplica replica, RaftSubsystem raft, VersionResponse version) {
        this.replica = replica;
        this.raft = raft;
        storage = new StorageSubsystem(replica, raft);
        records = new RecordSubsystem(replica, raft, storage);
        membership = new MembershipSubsystem(replica, raft, storage, records);
        clients = new ClientSubsystem(replica, raft, storage);
        drainController = new DrainController(
                replica.resources.self(), replica.gate, raft.transferProcedure, raft.leaderExecutor);
        nodeService = new LocalNodeService(replica, raft, storage, drainController, version);
        maintenanceTasks = createMaintenanceTasks();
    }

    private MaintenanceTasks createMaintenanceTasks() {
        List<Runnable> tasks = List.of(
                replica.reserveGuard::measure,
                replica.dataDirMonitor::check,
                storage.snapshotScheduler::check,
                storage.snapshotScrubber::scrubIfDue,
                replica.fencer::dropFormerMembers,
                records::checkAccessCaughtUp);
        return new MaintenanceTasks(
                List.of(
                        replica.startupGate::openIfReady,
                        raft.replayTimer::checkFinished,
                        raft.initialCatchUp::checkFinished),
                storage.snapshotScrubber,
                tasks,
                replica.onFatalError);
    }

    private void addLeaderTasks() {
        LeaderExecutor executor = raft.leaderExecutor;
        executor.addPeriodicTask(membership.placementTask);
        executor.addPeriodicTask(membership.reconciler::reconcile);
        executor.addPeriodicTask(storage.voterDiskMonitor::check);
        executor.addPeriodicTask(storage.compactionSupportTask);
        executor.addPeriodicTask(records.leaseService::observeRenewal);
        executor.addPeriodicTask(membership.matchIndexRecorder::recordIfDue);
        executor.addPeriodicTask(drainController::yieldLeadership);
        executor.addPeriodicTask(this::yieldLeadershipIfSuspended);
    }

    private void yieldLeadershipIfSuspended() {
        if (replica.gate.isClosed(NotServingReason.SUSPENDED)) {
            raft.transferProcedure.yieldToServingVoter(
                    () -> membership.helloSender.sendAndWait(RaftSubsystem.PEER_QUERY_TIMEOUT));
        }
    }

    private void startThreads() {
        // The engine may already be the leader, in which case subscribing runs the leader's tasks immediately.
        replica.eventDispatcher.onLeadership(this::onLeadershipChanged);
        raft.leaderExecutor.start();
        membership.helloSender.start();
        maintenanceTasks.start();
        replica.backupLogRetention.start();
        storage.stallMonitor.start(replica.onFatalError);
        // A throwaway copy for a test restore must keep its data unchanged, so it runs no task that changes the state.
        if (!replica.resources.throwaway()) {
            clients.expiryScheduler.start();
            storage.reclaimer.start();
            records.eventLog.start();
        }
    }

    private void onLeadershipChanged(boolean gained) {
        replica.caches.expiryTracker.updateLeadership(replica.eventDispatcher::leadingTerm);
        if (gained) {
            raft.transferProcedure.onLeadershipGained();
            records.leaseService.onLeadershipGained();
            raft.leaderExecutor.wake();
        }
    }

    /**
     * Transfers leadership if another node can take over, and reports from now on that this node is not ready.
     *
     * @return whether the node keeps serving. Without another node that leads, it rejects new requests at once.
     */
    public boolean announceStop() {
        try {
            raft.transferProcedure.transferToBestSuccessor();
        } catch (RuntimeException e) {
            LOG.warn("could not transfer leadership before stopping reason={}", e.getMessage());
        }
        EngineStatus status = raft.engine.status();
        boolean keepsServing =
                status.leader().isPresent() && status.role() != EngineRole.LEADER && !replica.gate.isFenced();
        drainController.beginStop(keepsServing);
        return keepsServing;
    }

    /** Returns when all watches have ended. New ones are rejected. */
    public void endWatches() {
        replica.watchHub.ifPresent(WatchHub::awaitEnded);
    }

    /** Takes a final snapshot if the next start would have a long replay and enough time is {@code remaining}. */
    public void takeFinalSnapshot(Duration remaining) {
        storage.takeFinalSnapshot(remaining);
    }

    /** Stops the background tasks first, then the engine with its WAL, then the readers, and finally the state. */
    @Override
    public void close() {
        replica.watchHub.ifPresent(WatchHub::close);
        clients.expiryScheduler.close();
        records.eventLog.close();
        maintenanceTasks.close();
        storage.stallMonitor.close();
        storage.reclaimer.close();
        replica.backupLogRetention.close();
        membership.helloSender.close();
        raft.leaderExecutor.close();
        raft.proposer.close();
        raft.engine.close();
        clients.readerPool.close();
        clients.scannerPool.close();
        replica.resources.state().close();
    }

    public KvService keyValues() {
        return clients.kvService;
    }

    public LimitLog limitLog() {
        return replica.limitLog;
    }

    public SessionService sessions() {
        return clients.sessionService;
    }

    /** Returns the watch service, or empty if watches are disabled. */
    public Optional<WatchHub> watches() {
        return replica.watchHub;
    }

    public ConsulServices consul() {
        return clients.consulServices;
    }

    public RevisionServices revisions() {
        return clients.revisionServices;
    }

    public ClusterService cluster() {
        return membership.clusterService;
    }

    public LeaseService leases() {
        return records.leaseService;
    }

    public RecordService records() {
        return records.recordService;
    }

    public RaftEventLog eventLog() {
        return records.eventLog;
    }

    /** Returns the description of the operation that holds the operation lease, as far as this node knows. */
    public Optional<String> runningOperation() {
        // A fenced node never receives the release of the lease.
        return records.leaseService
                .activeOperation()
                .filter(operation -> replica.gate.fenceRejection().isEmpty());
    }

    public BackupPositionService backupPositions() {
        return storage.backupPositionService;
    }

    public TokenService tokens() {
        return records.tokenService;
    }

    public TokenLookup tokenLookup() {
        return replica.caches.tokenStore;
    }

    public NodeService nodeService() {
        return nodeService;
    }
}
