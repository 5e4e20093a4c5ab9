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
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.fencing.DivergenceDetector;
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
import java.util.function.Supplier;

/** Implements {@link NodeService} for a running node. Status queries never wait for the log or another node. */
final class LocalNodeService implements NodeService {
    /** A node that lags its known commit index by more entries is still catching up. */
    private static final long LAG_ENTRIES_MAX = 1000;

    private final NodeIdentity self;
    private final RaftEngine engine;
    private final Supplier<StateHeader> state;
    private final ClusterView view;
    private final ServingGate gate;
    private final DivergenceDetector divergenceDetector;
    private final Supplier<List<HealthProblem>> monitoredProblems;
    private final StatsCollector statsCollector;
    private final ManualSnapshotCreator snapshots;
    private final BackupService backups;
    private final DrainController drainController;
    private final SpaceReclaimer reclaimer;
    private final Supplier<VersionResponse> version;

    LocalNodeService(
            NodeIdentity self,
            RaftEngine engine,
            Supplier<StateHeader> state,
            ClusterView view,
            ServingGate gate,
            DivergenceDetector divergenceDetector,
            Supplier<List<HealthProblem>> monitoredProblems,
            StatsCollector statsCollector,
            ManualSnapshotCreator snapshots,
            BackupService backups,
            DrainController drainController,
            SpaceReclaimer reclaimer,
            Supplier<VersionResponse> version) {
        this.self = self;
        this.engine = engine;
        this.state = state;
        this.view = view;
        this.gate = gate;
        this.divergenceDetector = divergenceDetector;
        this.monitoredProblems = monitoredProblems;
        this.statsCollector = statsCollector;
        this.snapshots = snapshots;
        this.backups = backups;
        this.drainController = drainController;
        this.reclaimer = reclaimer;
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
        divergenceDetector.alarm().ifPresent(problems::add);
        problems.addAll(monitoredProblems.get());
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
        monitoredProblems.get().stream()
                .filter(problem -> problem.code().equals(HealthProblem.READS_FAILING))
                .forEach(problems::add);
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
                state.get(),
                view.leader(),
                view.failureTolerance(),
                gate.isClosed(NotServingReason.DRAINING));
    }

    @Override
    public VersionResponse version() {
        return version.get();
    }

    @Override
    public HashResponse hash() {
        StateHeader header = state.get();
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
        return backups.prepare(consistency, parent);
    }

    @Override
    public OutgoingBackup backupFromOldest(ReadConsistency consistency) throws IOException {
        return backups.prepareFromOldest(consistency);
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
                .orElseGet(reclaimer::compact);
    }
}
