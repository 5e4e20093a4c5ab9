package io.raftkv.node;

import io.raftkv.command.CommandGroup;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.config.InvalidConfigException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.RaftEngine;
import io.raftkv.snapshot.SnapshotManifest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A fake leader engine that implements only the methods that backups need. Its applied index may trail its log. */
final class FakeBackupEngine implements RaftEngine {
    private final long appliedIndex;
    private final Runnable snapshot;
    /** The future that {@link #readIndex} returns. */
    CompletableFuture<Long> confirmation;
    /** The number of {@link #compactLog} calls. */
    int compactions;

    /** @param snapshot the action that publishes a snapshot */
    FakeBackupEngine(long appliedIndex, Runnable snapshot) {
        this.appliedIndex = appliedIndex;
        this.snapshot = snapshot;
        confirmation = CompletableFuture.completedFuture(appliedIndex);
    }

    /** Returns node resources that contain only the parts that {@link BackupService} uses. */
    static NodeResources parts(Path data, PreparedNode prepared) {
        AgentConfig config;
        try {
            Map<String, String> settings = Map.of(
                    "storage.data_dir", data.toString(), "raft.node_id", "node1", "limits.request_timeout", "1s");
            config = ConfigLoader.load(new ConfigSources(settings, Map.of(), Optional.empty()))
                    .config();
        } catch (InvalidConfigException e) {
            throw new IllegalArgumentException(e);
        }
        NodeIdentity self = new NodeIdentity(
                "node1",
                prepared.self(),
                "http://127.0.0.1:1",
                prepared.identity().clusterId(),
                prepared.identity().epoch(),
                prepared.identity().instanceId(),
                1,
                "test");
        return new NodeResources(
                config,
                self,
                new LocalDisk(),
                null,
                prepared.snapshots(),
                prepared.wal(),
                null,
                0,
                prepared.initialMembership(),
                List.of(),
                null,
                Set.of(),
                false);
    }

    @Override
    public EngineStatus status() {
        return new EngineStatus(
                EngineRole.LEADER,
                Optional.empty(),
                1,
                appliedIndex,
                appliedIndex,
                appliedIndex,
                new Membership(List.of(), List.of()));
    }

    @Override
    public CompletableFuture<SnapshotManifest> snapshot() {
        snapshot.run();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void compactLog() {
        compactions++;
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        return confirmation;
    }

    @Override
    public Map<PeerAddress, PeerProgress> progress() {
        return Map.of();
    }

    @Override
    public CompletableFuture<ProposalResult> propose(CommandGroup group) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> addNonvoter(PeerAddress peer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> addVoter(PeerAddress peer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> remove(PeerAddress peer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerAddress to) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
