package io.raftkv.node;

import io.raftkv.config.AgentConfig;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.OperationLeaseService;
import io.raftkv.node.cluster.RaftRecordService;
import io.raftkv.node.cluster.RecordService;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.event.EventBacklog;
import io.raftkv.node.event.RaftEventLog;
import io.raftkv.node.member.EpochInitializer;
import io.raftkv.node.token.RaftTokenService;
import io.raftkv.node.token.TokenService;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.RaftEngine;
import java.time.Clock;
import java.util.stream.Stream;

/** The services that write system records: an epoch's first entry, the lease, tokens and the event log. */
final class RecordSubsystem {
    final RaftEventLog eventLog;
    final EpochInitializer epochInitializer;
    final OperationLeaseService leaseService;
    final RecordService recordService;
    final TokenService tokenService;
    private final LocalReplica replica;
    private final RaftEngine engine;
    private final InitialCatchUp initialCatchUp;

    RecordSubsystem(LocalReplica replica, RaftSubsystem raft, StorageSubsystem storage) {
        this.replica = replica;
        this.engine = raft.engine;
        this.initialCatchUp = raft.initialCatchUp;
        NodeResources resources = replica.resources;
        AgentConfig config = resources.config();
        NodeIdentity self = resources.self();
        SystemRecordCaches caches = replica.caches;
        ServingGate gate = replica.gate;
        MembershipWriter writer = raft.membershipWriter;

        EventBacklog backlog =
                new EventBacklog(resources.disk(), config.storage().dataDir(), config.audit());
        boolean eventsPreserved = backlog.preserved().isPresent();
        eventLog = new RaftEventLog(
                self.clusterId(),
                self.nodeId(),
                resources.state(),
                backlog,
                new EventLogNodeAdapter(replica, raft, storage));
        epochInitializer = new EpochInitializer(
                self,
                engine,
                resources.state(),
                caches.memberCache,
                caches.leaseCache,
                () -> Stream.concat(
                                caches.tokenStore.forNewEpoch(replica.preservedTokens.tokens()).stream(),
                                caches.placementStore.forNewEpoch(self.nodeId()).stream())
                        .toList(),
                origin -> replica.listener.epochOpening(origin, eventsPreserved),
                replica.revisionFloor,
                config.limits().requestTimeout());
        leaseService = new OperationLeaseService(
                caches.leaseCache, writer, raft.leaderExecutor, gate, System::nanoTime, System::currentTimeMillis);
        recordService = new RaftRecordService(caches.clusterRecordCache, writer, raft.leaderExecutor, gate);
        tokenService = new RaftTokenService(
                self,
                caches.tokenStore,
                caches.memberCache,
                writer,
                raft.leaderExecutor,
                gate,
                replica.eventDispatcher::revision,
                Clock.systemUTC());
    }

    /** Marks the access records as current once the node has caught up for the first time. */
    void checkAccessCaughtUp() {
        if (replica.caches.tokenStore.isCaughtUp() || !epochInitializer.isOpen()) {
            return;
        }
        replica.preservedTokens.delete();
        if (initialCatchUp.isFinished() || engine.status().role() == EngineRole.INACTIVE) {
            replica.caches.tokenStore.markCaughtUp();
        }
    }
}
