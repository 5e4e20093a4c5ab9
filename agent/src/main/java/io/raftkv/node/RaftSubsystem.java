package io.raftkv.node;

import io.raftkv.node.RunningNode.EngineStarter;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.cluster.LeaderExecutor;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.node.fencing.StartupFenceCheck;
import io.raftkv.node.fencing.StoppedEngine;
import io.raftkv.node.member.ClusterView;
import io.raftkv.node.member.LeadershipTransferProcedure;
import io.raftkv.node.revision.HistoryBatchLimit;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.raft.BatchLimit;
import io.raftkv.raft.Proposer;
import io.raftkv.raft.RaftEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The Raft engine, and the components that propose entries to it and track its leader. */
final class RaftSubsystem {
    static final Duration PEER_QUERY_TIMEOUT = Duration.ofSeconds(2);

    final PeerHelloCache helloCache = new PeerHelloCache(System::nanoTime);
    final RaftEngine engine;
    final ReplayTimer replayTimer;
    final InitialCatchUp initialCatchUp;
    final LeaderTracker leaderTracker;
    final Proposer proposer;
    final CommandSubmitter submitter;
    final ClusterView clusterView;
    final LeadershipTransferProcedure transferProcedure;
    final MembershipWriter membershipWriter;
    final LeaderExecutor leaderExecutor;
    /** Whether this node is the leader and has applied all entries from earlier terms. */
    final BooleanSupplier isCaughtUpLeader;

    /** Queries the members before the engine can vote, and starts the engine unless this node is fenced. */
    static RaftSubsystem start(LocalReplica replica, EngineStarter starter) throws IOException, StartRefusedException {
        NodeResources resources = replica.resources;
        long lastIndexAtStart = resources.wal().wal().lastIndex();
        StartupFenceCheck check =
                new StartupFenceCheck(resources.self(), resources.state().header(), replica.peerClient);
        Set<String> peerUrls = replica.peerUrlSupplier.beforeStart(resources.membersOnDisk());
        RaftEngine engine = check.mayParticipate(peerUrls, PEER_QUERY_TIMEOUT, replica.fencer)
                ? starter.start(new ComponentOptionsFactory(resources.config()).engine(replica))
                : new StoppedEngine(replica.appliedIndex(), lastIndexAtStart);
        replica.fencer.attachEngine(engine);
        return new RaftSubsystem(replica, engine, lastIndexAtStart);
    }

    private RaftSubsystem(LocalReplica replica, RaftEngine engine, long lastIndexAtStart) {
        NodeResources resources = replica.resources;
        SystemRecordCaches caches = replica.caches;
        EngineEventDispatcher dispatcher = replica.eventDispatcher;
        ComponentOptionsFactory options = new ComponentOptionsFactory(resources.config());
        Duration contactWindow = options.contactWindow();
        Duration timeout = resources.config().limits().requestTimeout();

        this.engine = engine;
        replayTimer = new ReplayTimer(engine, lastIndexAtStart, replica.listener, System::nanoTime);
        initialCatchUp = new InitialCatchUp(engine);
        leaderTracker = new LeaderTracker(engine, caches.memberCache);
        dispatcher.onNewLeader(leaderTracker::announceNewLeader);
        BatchLimit limit = new HistoryBatchLimit(
                resources.state(),
                caches.expiryTracker.revisions()::isEnabled,
                () -> engine.isLeaderInTerm(dispatcher.leadingTerm()));
        proposer = new Proposer(
                engine,
                options.proposer(),
                System::currentTimeMillis,
                caches.expiryTracker::reading,
                limit,
                replica.listener);
        submitter = new CommandSubmitter(
                proposer,
                version -> caches.memberCache.contents().writeRejection("command", version),
                leaderTracker::writeFailure,
                timeout);
        clusterView = new ClusterView(
                resources.self(), engine, caches.memberCache, helloCache, caches.matchIndexCache, contactWindow);
        transferProcedure = new LeadershipTransferProcedure(engine, clusterView, leaderTracker, contactWindow, timeout);
        isCaughtUpLeader = () -> dispatcher.leadsIn(engine.status().term());
        membershipWriter = new MembershipWriter(engine, submitter, leaderTracker, isCaughtUpLeader, timeout);
        leaderExecutor = new LeaderExecutor(replica.onFatalError);
    }
}
