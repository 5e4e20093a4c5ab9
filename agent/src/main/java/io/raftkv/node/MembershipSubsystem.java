package io.raftkv.node;

import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.fencing.FencingPeerUrlSupplier;
import io.raftkv.node.fencing.HelloClient;
import io.raftkv.node.fencing.HelloSender;
import io.raftkv.node.fencing.HelloVerifier;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.MatchIndexRecorder;
import io.raftkv.node.fencing.StartupFenceCheck;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.member.HelloHandler;
import io.raftkv.node.member.JoinProbe;
import io.raftkv.node.member.JoinProcedure;
import io.raftkv.node.member.MembershipReconciler;
import io.raftkv.node.member.MembershipService;
import io.raftkv.node.member.PlacementTask;
import io.raftkv.node.member.PromoteProcedure;
import io.raftkv.node.member.RemoveProcedure;

/** The components that change the cluster's membership and exchange hellos with its members. */
final class MembershipSubsystem {
    final MembershipReconciler reconciler;
    final PlacementTask placementTask;
    final MatchIndexRecorder matchIndexRecorder;
    final HelloSender helloSender;
    final ClusterService clusterService;

    MembershipSubsystem(LocalReplica replica, RaftSubsystem raft, StorageSubsystem storage, RecordSubsystem records) {
        NodeResources resources = replica.resources;
        NodeIdentity self = resources.self();
        MemberRecordCache memberCache = replica.caches.memberCache;
        MatchIndexCache matchIndexCache = replica.caches.matchIndexCache;
        MembershipWriter writer = raft.membershipWriter;

        JoinProcedure join = new JoinProcedure(
                self,
                JoinProcedure.unreachable(resources.config()),
                memberCache,
                writer,
                new JoinProbe(
                        replica.peerClient,
                        new StartupFenceCheck(self, resources.state().header(), replica.peerClient)::localHello),
                storage.snapshotScheduler::prepareForNewMember);
        RemoveProcedure remove = new RemoveProcedure(self, memberCache, writer, raft.transferProcedure);
        PromoteProcedure promote = new PromoteProcedure(memberCache, writer);
        reconciler = new MembershipReconciler(
                self, memberCache, writer, records.epochInitializer, promote, remove, raft.isCaughtUpLeader);
        placementTask = new PlacementTask(
                self,
                replica.caches.placementStore,
                raft.clusterView,
                writer,
                raft.transferProcedure,
                () -> raft.isCaughtUpLeader.getAsBoolean() && records.epochInitializer.isOpen(),
                () -> records.leaseService.activeOperation().isPresent(),
                replica.listener,
                System::nanoTime);

        matchIndexRecorder = new MatchIndexRecorder(
                self,
                raft.engine,
                resources.wal().wal(),
                memberCache,
                matchIndexCache,
                writer,
                raft.isCaughtUpLeader,
                () -> resources.state().header().revision(),
                System::nanoTime);
        HelloHandler handler = new HelloHandler(
                self,
                raft.engine,
                memberCache,
                () -> replica.eventDispatcher.applied().index(),
                replica.gate,
                replica.divergenceDetector,
                matchIndexCache,
                raft.helloCache,
                replica.localMembership::members,
                reconciler,
                storage::status);
        FencingPeerUrlSupplier urlSupplier = new FencingPeerUrlSupplier(
                self, replica.peerUrlSupplier, matchIndexCache, replica.stateMachine::header);
        HelloClient helloClient = replica.fencer.evaluating(replica.peerClient::hello);
        helloSender = new HelloSender(helloClient, urlSupplier::urls, handler::localHello, handler::onResponse);
        boolean plaintext = resources.config().tls().acceptsPlaintext();
        HelloVerifier verifier = new HelloVerifier(
                self, plaintext, memberCache, helloClient, handler::localHello, handler::onResponse, System::nanoTime);
        replica.attachPeerQuery(() -> {
            helloSender.sendAndWait(RaftSubsystem.PEER_QUERY_TIMEOUT);
            return storage.voterDiskMonitor.isSafeWithoutThisNode();
        });

        clusterService = new MembershipService(
                raft.clusterView,
                replica.gate,
                raft.leaderTracker,
                raft.leaderExecutor,
                join,
                remove,
                promote,
                raft.transferProcedure,
                handler,
                verifier,
                records.leaseService,
                placementTask);
    }
}
