package io.raftkv.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Server;
import io.raftkv.linearizability.CheckMode;
import io.raftkv.linearizability.History;
import io.raftkv.linearizability.HistoryChecker;
import io.raftkv.linearizability.Operation;
import io.raftkv.linearizability.Verdict;
import io.raftkv.linearizability.WatchChecker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs clients against every node of a cluster, and finally checks that their history is linearizable. */
public final class VerifiedClients implements AutoCloseable {
    public static final int BUSY = Campaign.scaled(300, 30);
    /** A longer pause, in milliseconds, for tests whose nodes restart often and need the CPU. */
    public static final int QUIET = Campaign.scaled(3_000, 500);

    public static final int CLIENTS = 10;

    private static final int BATCHING_CLIENTS = 45;
    private static final int BATCHING_PAUSE_MILLIS_MAX = 30;
    private static final Duration OPERATIONS_WITHIN = Duration.ofMinutes(10);

    private final History history = new History();
    private final KvClient client;
    private final Workload workload;
    private final boolean consulApi;
    private final Optional<EtcdKvClient> etcd;
    private final Optional<EtcdHistoryWorkload> etcdHistory;
    private Optional<WatchWorkload> watchers = Optional.empty();
    private Optional<LockWorkload> holders = Optional.empty();

    private VerifiedClients(
            List<? extends Server> servers,
            int clients,
            int pauseMillisMax,
            long seed,
            boolean consulApi,
            Optional<EtcdKvClient> etcd) {
        this.consulApi = consulApi;
        this.etcd = etcd;
        etcdHistory = etcd.map(connections -> new EtcdHistoryWorkload(servers, connections, seed));
        KvClient nativeClient = new KvClient(history, false);
        KvClient httpClient = consulApi ? nativeClient.withConsulApi() : nativeClient;
        client = etcd.map(httpClient::withEtcdApi).orElse(httpClient);
        workload = Workload.start(servers, client, clients, pauseMillisMax, seed);
    }

    /** @param pauseMillisMax how long a client may wait between two requests: {@link #BUSY}, {@link #QUIET} */
    public static VerifiedClients start(List<? extends Server> servers, int pauseMillisMax, long seed) {
        return new VerifiedClients(servers, CLIENTS, pauseMillisMax, seed, false, Optional.empty());
    }

    /** Starts so many clients that followers forward their writes in batches. */
    public static VerifiedClients startBatching(List<? extends Server> servers, long seed) {
        return new VerifiedClients(servers, BATCHING_CLIENTS, BATCHING_PAUSE_MILLIS_MAX, seed, false, Optional.empty());
    }

    /** Enables the Consul API, and starts clients that use both APIs for the same keys and the same lock. */
    public static VerifiedClients startOnBothApis(List<? extends Server> servers, int pauseMillisMax, long seed) {
        enableConsulApi(servers);
        return new VerifiedClients(servers, CLIENTS, pauseMillisMax, seed, true, Optional.empty());
    }

    /** Like {@link #startOnBothApis}, but the clients also write, watch and read old revisions through the etcd API. */
    public static VerifiedClients startOnAllApis(List<? extends Server> servers, int etcdPort, long seed) {
        enableConsulApi(servers);
        EtcdClient.enableApi(servers.get(0));
        return new VerifiedClients(servers, CLIENTS, BUSY, seed, true, Optional.of(new EtcdKvClient(etcdPort)));
    }

    private static void enableConsulApi(List<? extends Server> servers) {
        ApiCall enable = new ApiCall("PUT", "/admin/consul", "{}");
        Await.that(
                "the Consul API is enabled",
                Duration.ofMinutes(1),
                () -> enable.sendTo(servers.get(0), Duration.ofSeconds(10)).status() == 200);
    }

    /** Adds clients that watch the keys. The supplier returns the current members. */
    public void watch(Supplier<List<? extends Server>> servers, long seed) {
        watchers = Optional.of(new WatchWorkload(servers, seed));
    }

    /** Adds clients that check sessions, locks and expiring keys. */
    public void hold(Supplier<List<? extends Server>> servers, long seed) {
        holders = Optional.of(new LockWorkload(servers, seed, consulApi));
    }

    /** Waits until that many operations are recorded, or until a client fails, which {@link #verify} then reports. */
    public void await(int operations) {
        Await.that(
                operations + " operations",
                OPERATIONS_WITHIN,
                () -> history.size() >= operations || workload.hasFailed());
    }

    /**
     * Stops the clients, reads all keys once more, and fails unless the history is linearizable.
     *
     * @param directory the directory for {@code history.txt}
     * @return a summary for the test report
     */
    public String verify(Path directory) throws IOException {
        workload.close();
        holders.ifPresent(holding -> System.out.println("locks: " + holding.verify()));
        workload.readEverything();
        List<Operation> operations = history.operations();
        Path file = directory.resolve("history.txt");
        long origin = operations.get(0).invoked();
        Files.write(
                file, (Iterable<String>) operations.stream().map(operation -> operation.describe(origin))::iterator);
        for (CheckMode checkMode : CheckMode.values()) {
            Verdict verdict = HistoryChecker.check(operations, checkMode);
            System.out.println("by " + checkMode + ": " + verdict);
            assertThat(verdict).as("history in %s", file).isInstanceOf(Verdict.Linearizable.class);
        }
        var watched = watchers.map(WatchWorkload::finish);
        watched.ifPresent(streams -> System.out.println("watchers: " + WatchChecker.check(operations, streams)));
        etcdHistory.ifPresent(
                readers -> System.out.println("etcd: " + readers.verify(operations, watched.orElse(List.of()))));
        return operations.size() + " operations ("
                + operations.stream().filter(Operation::isUnknown).count() + " unknown), without effect "
                + client.withoutEffect();
    }

    @Override
    public void close() {
        watchers.ifPresent(WatchWorkload::close);
        holders.ifPresent(LockWorkload::close);
        // A method reference would link the etcd clients, but the tests of raftkvctl do not have gRPC.
        if (etcd.isPresent()) {
            etcdHistory.orElseThrow().close();
            etcd.get().close();
        }
        workload.close();
    }
}
