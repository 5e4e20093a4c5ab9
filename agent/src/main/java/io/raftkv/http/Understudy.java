package io.raftkv.http;

import io.raftkv.api.Role;
import io.raftkv.auth.AuthException.AuthFailure;
import io.raftkv.auth.Authenticator;
import io.raftkv.check.Daemon;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command.Condition;
import io.raftkv.command.Command.Mutation;
import io.raftkv.command.CommandResult;
import io.raftkv.command.CommandResult.MutationResult;
import io.raftkv.config.AgentConfig;
import io.raftkv.http.Admission.InFlight;
import io.raftkv.http.Admission.RateLimiter;
import io.raftkv.http.BodyReader.BodyBudget;
import io.raftkv.http.LeaderClient.ForwardingMark;
import io.raftkv.http.RequestRecorder.SlowOperations;
import io.raftkv.http.Route.RouteTable;
import io.raftkv.metrics.HttpMetrics;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.StorageMetrics;
import io.raftkv.node.KvService;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.store.StoredValue;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a member practise serving clients. A follower may see none until it takes over, and then all of them at once. The JVM
 * would only then begin to compile their path.
 *
 * <p>So the member sends a few hundred requests to a second server, which exists for a few seconds on a loopback port.
 * That server runs the same code, but shares nothing with the node: no keys, no metrics, no log of requests.
 */
public final class Understudy {
    /** A system property, for tests that start hundreds of agents: {@code false} spares them the processor time. */
    private static final String ENABLED = "raftkv.understudy";

    private static final Logger LOG = LoggerFactory.getLogger(Understudy.class);
    private static final String NAME = "understudy";
    private static final String VALUE = "v".repeat(200);
    /** What each connection asks for. */
    private static final List<String> METHODS = List.of("PUT", "PUT", "GET", "PUT", "PUT", "PUT", "GET", "PUT");
    /** The JVM compiles a method after 32 calls if a cache names it, and else after some more than 100. */
    private static final int CONNECTIONS = 48;
    /**
     * After the first connection; half of it after the second, and so on. The first requests cause most of the compiler's
     * work, and the node's own should not have to wait for all of that at once.
     */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(300);

    private static final Duration LOOK_EVERY = Duration.ofMillis(200);
    /** Any user of the machine can reach the port. */
    private static final int CONNECTIONS_AT_ONCE_MAX = 8;

    private static final int BODY_BYTES_MAX = 1024;

    private Understudy() {}

    /** Returns at once. @param caughtUp until then the node has a better use for its processors */
    public static void begin(AgentConfig config, BooleanSupplier caughtUp) {
        if (!config.raft().enabled() || "false".equals(System.getProperty(ENABLED))) {
            return;
        }
        Daemon.start("raftkv-" + NAME, () -> {
            try {
                while (!caughtUp.getAsBoolean()) {
                    Thread.sleep(LOOK_EVERY.toMillis());
                }
                LOG.debug("request warm-up finished requests={}", practise(config));
            } catch (Exception e) { // whatever it is, the node is only slower for a moment
                LOG.debug("request warm-up failed", e);
            }
        });
    }

    /** @return how many requests succeeded */
    private static int practise(AgentConfig config) throws Exception {
        QueuedThreadPool pool = JettySetup.threadPool();
        pool.setName(NAME);
        Server server = new Server(pool);
        ServerConnector connector = JettySetup.connector(server, config, Optional.empty(), 0);
        connector.setHost(LoopbackClient.ADDRESS);
        connector.setPort(0);
        InFlight inFlight = new InFlight(config.limits().requestTimeout(), 0);
        ConnectionLimit connections = new ConnectionLimit(
                CONNECTIONS_AT_ONCE_MAX, CONNECTIONS_AT_ONCE_MAX, inFlight, connector.getConnectedEndPoints());
        connector.addBean(connections);
        server.addConnector(connector);
        server.addBean(new NetworkConnectionLimit(CONNECTIONS_AT_ONCE_MAX, connector));
        server.setHandler(dispatcher(config, pool, inFlight, connections));
        server.setStopTimeout(0);
        try {
            server.start();
            int succeeded = 0;
            for (int number = 1; number <= CONNECTIONS; number++) {
                succeeded += visit(connector.getLocalPort());
                Thread.sleep(FIRST_PAUSE.toMillis() / number);
            }
            return succeeded;
        } finally {
            server.stop();
        }
    }

    private static int visit(int port) throws IOException {
        int succeeded = 0;
        try (LoopbackClient client = new LoopbackClient(port, "")) {
            for (String method : METHODS) {
                succeeded += client.send(method + " /keys/k", method.equals("PUT") ? VALUE : "")
                                .isSuccess()
                        ? 1
                        : 0;
            }
        }
        return succeeded;
    }

    /** Its routes take no parameters and its keys never refuse, so nothing needs sessions, watches or a leader. */
    private static Dispatcher dispatcher(
            AgentConfig config, Executor pool, InFlight inFlight, ConnectionLimit connections) {
        Metrics metrics = Metrics.withoutJvm();
        SlowOperations neverSlow = new SlowOperations(Duration.ZERO);
        KvService kv = new MeasuredKv(
                new PretendedKeys(pool), new StorageMetrics(metrics, true), metrics.raft(), metrics.tally(), neverSlow);
        KeyEndpoints keys = new KeyEndpoints(
                new KvAccess(kv, null, Optional.empty()),
                new SelectorTurns(),
                config.limits().maxKeySizeBytes());
        RouteTable table = new RouteTable(List.of(
                Route.of("GET", "/keys/{key}", Role.READ, keys::get).perKey(),
                Route.of("PUT", "/keys/{key}", Role.WRITE, keys::put)
                        .readingBody()
                        .writing()
                        .perKey()));
        HttpMetrics requests = new HttpMetrics(metrics, inFlight::count, AuthFailure.labels());
        RequestRecorder recorder = new RequestRecorder(
                inFlight,
                neverSlow,
                false,
                requests,
                metrics.tally(),
                null,
                new FailingWrites(() -> false),
                table.routes());
        BodyBudget budget = new BodyBudget((long) CONNECTIONS_AT_ONCE_MAX * BODY_BYTES_MAX);
        RateLimiter unlimited = new RateLimiter(0, System::nanoTime);
        return new Dispatcher(
                new ServerContext(NAME, () -> NAME, pool, recorder, budget, budget, null),
                table,
                new AccessControl(
                        Authenticator.off(List.of()), false, new BrowserGuard(List.of(), Stream::empty), unlimited),
                new UnprotectedRequests(config, System::nanoTime),
                new Admission(inFlight, connections, unlimited, ForwardingMark.of(List.of())),
                BODY_BYTES_MAX);
    }

    /** Keeps nothing. Answers on another thread, as the log does. */
    private record PretendedKeys(Executor other) implements KvService {
        @Override
        public CompletableFuture<Optional<StoredValue>> get(Bytes key, Consistency consistency, RequestTrace trace) {
            return CompletableFuture.supplyAsync(() -> Optional.of(new StoredValue(1, key)), other);
        }

        @Override
        public CompletableFuture<CommandResult> write(
                List<Condition> conditions, List<Mutation> mutations, RequestTrace trace) {
            return CompletableFuture.supplyAsync(
                    () -> new CommandResult.Written(1, List.of(new MutationResult(1, true))), other);
        }

        @Override
        public CompletableFuture<Page> list(ListQuery query, Consistency consistency) {
            return CompletableFuture.completedFuture(new Page(List.of(), false, 1));
        }
    }
}
