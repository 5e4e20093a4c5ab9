package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.config.AgentConfig;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.member.ClusterView;
import io.raftkv.node.member.CompactionSupportTask;
import io.raftkv.node.member.VoterDiskMonitor;
import io.raftkv.node.write.WriteThrottle;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.statemachine.KvStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The components that snapshot, back up, compact and monitor this node's files. */
final class StorageSubsystem {
    private static final Logger LOG = LoggerFactory.getLogger(StorageSubsystem.class);
    // A short replay at the next start does not justify delaying shutdown for a snapshot.
    private static final long FINAL_SNAPSHOT_OPERATIONS_MIN = 2_000;
    private static final Duration FINAL_SNAPSHOT_TIME_MIN = Duration.ofSeconds(5);

    final VoterDiskMonitor voterDiskMonitor;
    final SpaceReclaimer reclaimer;
    final CompactionSupportTask compactionSupportTask;
    final StallMonitor stallMonitor;
    final WriteThrottle writeThrottle;
    final SnapshotScheduler snapshotScheduler;
    final SnapshotScrubber snapshotScrubber;
    final BackupService backupService;
    final BackupPositionService backupPositionService;
    private final LocalReplica replica;
    private final RaftEngine engine;

    StorageSubsystem(LocalReplica replica, RaftSubsystem raft) {
        this.replica = replica;
        this.engine = raft.engine;
        NodeResources resources = replica.resources;
        AgentConfig config = resources.config();
        NodeIdentity self = resources.self();
        ReplicatedStateMachine stateMachine = replica.stateMachine;

        voterDiskMonitor = new VoterDiskMonitor(
                self, this::status, engine, raft.clusterView, raft.transferProcedure, System::nanoTime);
        reclaimer = new SpaceReclaimer(
                resources,
                engine,
                replica.reserveGuard,
                replica.backupLogRetention,
                replica.gate,
                replica.watchHub,
                replica.onFatalError);
        compactionSupportTask = new CompactionSupportTask(
                self.nodeId(),
                this::status,
                raft.clusterView,
                raft.membershipWriter,
                replica.caches.expiryTracker.revisions());
        stallMonitor = new StallMonitor(
                config.storage().dataDir(), engine, raft.proposer::hasEntriesInFlight, raft.clusterView::isStalled);

        writeThrottle =
                new WriteThrottle(config.limits().requestTimeout(), System::nanoTime, replica.listener::writeThrottled);
        snapshotScheduler = new SnapshotScheduler(
                engine,
                stateMachine,
                new ComponentOptionsFactory(config).snapshots(self.nodeId()),
                replica.reserveGuard,
                resources.wal().wal()::deletableBytes,
                resources.wal().wal()::recordBytes,
                writeThrottle,
                replica.listener);
        snapshotScrubber = new SnapshotScrubber(
                resources.disk(),
                resources.snapshots(),
                stateMachine::newestSnapshot,
                replica.listener,
                System::nanoTime);

        backupService = new BackupService(
                resources,
                engine,
                stateMachine::header,
                () -> KvStateMachine.lineage(resources.state()),
                stateMachine::newestSnapshot,
                replica.gate,
                raft.leaderTracker,
                replica.reserveGuard);
        backupPositionService = new LocalBackupPositionService(
                self, backupService, replica.backupLogRetention, replica.backupLagMeter, replica::appliedIndex);
    }

    PeerStorageStatus status() {
        return new PeerStorageStatus(
                replica.reserveGuard.freeBytes(),
                replica.reserveGuard.reserveBytes(),
                replica.dataDirMonitor.isLossConfirmed(),
                engine.diskStall().isPresent(),
                reclaimer.isCompacting(),
                reclaimer.purgeRevision().orElse(null),
                reclaimer.isReclaiming());
    }

    /** Returns the error for a request that needs disk space, if this node or the cluster has too little. */
    Optional<ApiException> diskSpaceError() {
        return replica.reserveGuard.rejection().or(voterDiskMonitor::rejection);
    }

    List<HealthProblem> problems() {
        List<HealthProblem> problems = new ArrayList<>(stallMonitor.problems());
        replica.dataDirMonitor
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
    Optional<String> logRetentionReason(ClusterView view) {
        List<String> lagging = view.laggingMembers();
        long mebibytes = replica.resources.wal().wal().deletableBytes() >> 20;
        return lagging.isEmpty() || mebibytes == 0 || !replica.reserveGuard.hasHeadroom()
                ? Optional.empty()
                : Optional.of("up to " + mebibytes + " MiB of log are retained for " + String.join(", ", lagging)
                        + " until the next snapshot; a member that is further behind still needs a snapshot transfer");
    }

    void takeFinalSnapshot(Duration remaining) {
        boolean worthwhile =
                snapshotScheduler.operationsSinceSnapshot() >= FINAL_SNAPSHOT_OPERATIONS_MIN || snapshotHasStaleUrls();
        if (!worthwhile
                || remaining.compareTo(FINAL_SNAPSHOT_TIME_MIN) < 0
                || engine.status().role() == EngineRole.INACTIVE) {
            return;
        }
        try {
            engine.snapshot().get(remaining.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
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
        return replica.stateMachine.newestSnapshot().stream()
                .flatMap(snapshot -> snapshot.manifest().members().stream())
                .filter(member -> !member.http().isEmpty())
                .anyMatch(member -> replica.caches
                        .memberCache
                        .contents()
                        .byAddress(member.address())
                        .map(current -> current.value().http())
                        .filter(http -> !http.equals(member.http()))
                        .isPresent());
    }
}
