package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.node.CompactResponse;
import io.raftkv.api.node.HashResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.SnapshotResponse;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.api.node.WalResponse;
import io.raftkv.command.StateHeader;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.member.ClusterView;
import io.raftkv.raft.DiskStall;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.RaftEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Implements {@link NodeService} for a running node. Status queries never wait for the log or another node. */
final class LocalNodeService implements NodeService {
    /** A node that lags its known commit index by more entries is still catching up. */
    private static final long LAG_ENTRIES_MAX = 1000;

    private final LocalReplica replica;
    private final StorageSubsystem storage;
    private final NodeIdentity self;
    private final RaftEngine engine;
    private final InitialCatchUp initialCatchUp;
    private final ClusterView view;
    private final ServingGate gate;
    private final StatsCollector statsCollector;
    private final ManualSnapshotCreator snapshots;
    private final DrainController drainController;
    private final VersionResponse version;

    LocalNodeService(
            LocalReplica replica,
            RaftSubsystem raft,
            StorageSubsystem storage,
            DrainController drainController,
            VersionResponse version) {
        this.replica = replica;
        this.storage = storage;
        this.self = replica.resources.self();
        this.engine = raft.engine;
        this.initialCatchUp = raft.initialCatchUp;
        this.view = raft.clusterView;
        this.gate = replica.gate;
        this.statsCollector = new StatsCollector(
                replica.resources, replica.readCache, replica.reserveGuard, replica.stateMachine::newestSnapshot);
        this.snapshots = new ManualSnapshotCreator(
                engine,
                replica.resources.config().limits().requestTimeout(),
                () -> storage.logRetentionReason(view),
                replica.backupLogRetention::describe);
        this.drainController = drainController;
        this.version = version;
    }

    @Override
    public HealthResponse health() {
        List<HealthProblem> problems = new ArrayList<>(gate.problems(true));
        EngineStatus status = engine.status();
        if (problems.isEmpty() && status.leader().isEmpty()) {
            problems.add(
                    new HealthProblem(HealthProblem.NO_LEADER, "no leader: reads and writes wait for an election"));
        }
        replica.divergenceDetector.alarm().ifPresent(problems::add);
        problems.addAll(storage.problems());
        // A fenced node's engine may still be shutting down.
        boolean votes = status.role().isVoter()
                && !gate.isFenced()
                && engine.diskStall().isEmpty();
        return HealthResponse.of(problems.isEmpty() ? "healthy" : "degraded", self.nodeId(), problems, votes);
    }

    @Override
    public HealthResponse ready() {
        List<HealthProblem> problems = new ArrayList<>(gate.problems(false));
        EngineStatus status = engine.status();
        if (status.leader().isEmpty()) {
            problems.add(new HealthProblem(HealthProblem.NO_LEADER, "no leader"));
        }
        if (status.role() != EngineRole.LEADER && engine.diskStall().isPresent()) {
            problems.add(new HealthProblem(HealthProblem.DISK_STALLED, "the data disk is stalled"));
        }
        long lag = status.commitIndex() - status.appliedIndex();
        if (lag > LAG_ENTRIES_MAX) {
            problems.add(
                    new HealthProblem(HealthProblem.CATCHING_UP, "catching up: " + lag + " entries still to apply"));
        }
        storage.problems().stream()
                .filter(problem -> problem.code().equals(HealthProblem.READS_FAILING))
                .forEach(problems::add);
        if (problems.isEmpty() && !initialCatchUp.isFinished()) {
            problems.add(new HealthProblem(HealthProblem.CATCHING_UP, "catching up with the leader after a start"));
        }
        if (problems.isEmpty() && view.awaitsPromotion()) {
            problems.add(new HealthProblem(
                    HealthProblem.AWAITING_VOTE,
                    "not a voter yet: this node adds no fault tolerance until it is promoted"));
        }
        return HealthResponse.of(problems.isEmpty() ? "ready" : "not ready", self.nodeId(), problems, null);
    }

    @Override
    public boolean isExcluded() {
        return gate.faultRejection().isPresent() || view.hasAppliedOwnRemoval();
    }

    @Override
    public StatsResponse stats() {
        return statsCollector.stats(
                engine.status(),
                engine.loggedMembership(),
                replica.stateMachine.header(),
                view.leader(),
                view.failureTolerance(),
                gate.isLeavingService());
    }

    @Override
    public VersionResponse version() {
        return version.withFormats(replica.caches.raisedFormats());
    }

    @Override
    public HashResponse hash() {
        StateHeader header = replica.stateMachine.header();
        return new HashResponse(
                self.nodeId(),
                header.applied().index(),
                header.applied().term(),
                header.revision(),
                header.keyCount(),
                header.hash().toHex());
    }

    @Override
    public WalResponse wal() {
        return statsCollector.wal();
    }

    @Override
    public CompletableFuture<SnapshotResponse> snapshot() {
        if (engine.status().role() == EngineRole.INACTIVE) {
            return CompletableFuture.failedFuture(gate.rejection()
                    .orElseGet(() -> new ApiException(ErrorCode.NOT_READY, "this node's Raft engine is not running")));
        }
        long startNanos = System.nanoTime();
        return snapshots
                .create()
                .thenApply(created -> statsCollector.snapshot(
                        created.manifest(),
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
                        created.warning()));
    }

    @Override
    public OutgoingBackup backup(ReadConsistency consistency, Optional<ParentBackup> parent) throws IOException {
        return storage.backupService.prepare(consistency, parent);
    }

    @Override
    public OutgoingBackup backupFromOldest(ReadConsistency consistency) throws IOException {
        return storage.backupService.prepareFromOldest(consistency);
    }

    @Override
    public String nodeId() {
        return self.nodeId();
    }

    @Override
    public CompletableFuture<Void> drain() {
        return drainController.begin();
    }

    @Override
    public void undrain() {
        drainController.end();
    }

    @Override
    public String clusterTag() {
        return self.clusterTag();
    }

    @Override
    public Duration diskStall() {
        return engine.diskStall().map(DiskStall::age).orElse(Duration.ZERO);
    }

    @Override
    public CompletableFuture<CompactResponse> compact() {
        return gate.faultRejection()
                .<CompletableFuture<CompactResponse>>map(CompletableFuture::failedFuture)
                .orElseGet(storage.reclaimer::compact);
    }
}
