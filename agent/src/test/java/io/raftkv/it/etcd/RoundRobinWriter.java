package io.raftkv.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.StatusRuntimeException;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.util.DaemonThreads;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Writes as etcd's Go client does: to each connected endpoint in turn, without repeating a write that was sent. */
final class RoundRobinWriter implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final List<EtcdClient> clients;
    private final CompletableFuture<Void> run;
    private volatile long writesInLastRound;
    private volatile boolean closed;

    RoundRobinWriter(Collection<String> addresses) {
        clients = addresses.stream().map(EtcdClient::connect).toList();
        run = CompletableFuture.runAsync(this::writeRounds, task -> DaemonThreads.start("etcd-writer", task));
    }

    /** Waits for a round in which exactly this many endpoints accepted a write. */
    void awaitWritesTo(int endpoints) {
        writesInLastRound = -1;
        Await.that(
                endpoints + " endpoints accept writes",
                TestCluster.LEADER_WITHIN,
                () -> writesInLastRound == endpoints || run.isDone());
        assertThat(run).isNotDone();
    }

    private void writeRounds() {
        while (!closed) {
            writesInLastRound =
                    clients.stream().filter(RoundRobinWriter::writeIfConnected).count();
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private static boolean writeIfConnected(EtcdClient client) {
        if (client.connection().getState(true) != ConnectivityState.READY) {
            client.connection().resetConnectBackoff();
            return false;
        }
        try {
            client.put("k", "v");
            return true;
        } catch (StatusRuntimeException e) {
            // After a GOAWAY, gRPC needs a new connection for a write that the node has not received.
            if (e.getCause() instanceof ConnectException) {
                return false;
            }
            throw e;
        }
    }

    /** Throws the error of the first write that failed. */
    @Override
    public void close() {
        closed = true;
        try {
            run.join();
        } finally {
            clients.forEach(EtcdClient::close);
        }
    }
}
