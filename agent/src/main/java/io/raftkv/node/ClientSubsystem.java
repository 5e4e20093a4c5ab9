package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.command.Command;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.expiry.ExpiryScheduler;
import io.raftkv.node.expiry.ExpiryTracker;
import io.raftkv.node.expiry.RaftSessionService;
import io.raftkv.node.expiry.SessionService;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The services behind the client APIs: keys, sessions, and the Consul and etcd APIs. */
final class ClientSubsystem {
    final ReaderPool readerPool = new ReaderPool();
    final ScannerPool scannerPool;
    final KvService kvService;
    final ExpiryScheduler expiryScheduler;
    final RaftSessionService sessionService;
    final ConsulServices consulServices;
    final RevisionServices revisionServices;

    ClientSubsystem(LocalReplica replica, RaftSubsystem raft, StorageSubsystem storage) {
        ServingGate gate = replica.gate;
        ExpiryTracker expiryTracker = replica.caches.expiryTracker;
        Duration timeout = replica.resources.config().limits().requestTimeout();

        scannerPool = new ScannerPool(replica.limitLog);
        Function<Supplier<Optional<ApiException>>, ReplicatedKvService> keysBehind =
                servingCheck -> new ReplicatedKvService(
                        raft.engine,
                        raft.submitter,
                        storage.writeThrottle,
                        replica.resources.state(),
                        replica.readCache,
                        servingCheck,
                        () -> expiryTracker.consul().isPresent(),
                        storage::diskSpaceError,
                        raft.leaderTracker,
                        readerPool,
                        scannerPool::forClient,
                        timeout);
        kvService = keysBehind.apply(gate::rejection);
        ReplicatedKvService keysIgnoringDrain = keysBehind.apply(gate::rejectionIgnoringDrain);
        replica.watchAdapter.attach(raft.engine, raft.leaderTracker, kvService, keysIgnoringDrain, timeout);

        ReadIndexBatcher batcher =
                new ReadIndexBatcher(new ReadBarrier(raft.engine, timeout)::await, ReadIndexBatcher.MIN_INTERVAL_NANOS);
        Function<Supplier<Optional<ApiException>>, ExpiryNodeAdapter> expiryBehind =
                servingCheck -> new ExpiryNodeAdapter(
                        raft.engine,
                        servingCheck,
                        raft.leaderTracker,
                        batcher,
                        raft.submitter,
                        storage::diskSpaceError);
        ExpiryNodeAdapter expiryAdapter = expiryBehind.apply(gate::rejection);
        expiryScheduler = new ExpiryScheduler(expiryTracker, expiryAdapter, System::nanoTime);
        sessionService = new RaftSessionService(
                expiryTracker,
                expiryAdapter,
                expiryScheduler,
                replica.resources.state(),
                scannerPool::forClient,
                replica.limitLog);
        SessionService sessionsIgnoringDrain =
                sessionService.admittedBy(expiryBehind.apply(gate::rejectionIgnoringDrain));

        Function<Command, CompletableFuture<?>> adminWriter = command -> raft.leaderExecutor.submitAsLeader(
                gate, raft.membershipWriter, () -> raft.submitter.submitAndWait(command));
        consulServices = new ConsulServices(
                expiryTracker::consul, adminWriter, keysIgnoringDrain, keysIgnoringDrain, sessionsIgnoringDrain);
        revisionServices = new RevisionServices(
                expiryTracker.revisions()::record,
                replica.stateMachine::header,
                adminWriter,
                expiryTracker::usesNesting,
                keysIgnoringDrain,
                sessionsIgnoringDrain);
    }
}
