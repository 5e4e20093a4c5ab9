package io.raftkv.ctl.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.usage.LimitKind;
import io.raftkv.api.usage.UsageResponse;
import io.raftkv.auth.Tokens;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TokenAdministrator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * While one client exhausts a limit of a node with 512 MiB, another client keeps its lock, watches, writes and reads
 * without an error, and {@code doctor} names the first client.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MisbehavingClientContract {
    private static final String ADMIN = Tokens.until("admin", Instant.now().getEpochSecond() + 7200);

    private final TestCluster cluster = new TestCluster();
    private final TokenAdministrator tokens = new TokenAdministrator(cluster, ADMIN);
    private final Map<String, Integer> etcdPorts = new HashMap<>();
    private TestNode node;
    private boolean failed;

    @RegisterExtension
    final AfterTestExecutionCallback failures =
            context -> failed |= context.getExecutionException().isPresent();

    enum Api {
        NATIVE,
        CONSUL,
        ETCD,
        GATEWAY
    }

    enum Misbehavior {
        LEAKED_WATCHES(LimitKind.WATCHES),
        LARGE_LISTS(LimitKind.RESPONSE_MEMORY),
        WRITE_BURST(LimitKind.REQUESTS),
        LEAKED_CONNECTIONS(LimitKind.CONNECTIONS),
        STOPPED_READER(LimitKind.RESPONSE_MEMORY),
        LARGE_WRITE_BURST(LimitKind.REQUEST_MEMORY);

        final LimitKind limit;

        Misbehavior(LimitKind limit) {
            this.limit = limit;
        }

        boolean leaks() {
            return this == LEAKED_WATCHES || this == LEAKED_CONNECTIONS;
        }
    }

    /** Starts the nodes, and returns the node that the clients use. */
    abstract TestNode start(TestCluster nodes);

    /** Returns the number of watches, connections or small writes in one round. */
    abstract int roundSize();

    /** {@code doctor} takes several seconds, so a suite may run it for only some cases. */
    abstract boolean runsDoctor(Api api, Misbehavior misbehavior);

    @BeforeAll
    void startCluster() throws IOException {
        cluster.open("misbehaving-client-")
                .configureNewNodes(each -> each.running(
                                Path.of("../agent/target/dist/bin/raftkv-agent").toAbsolutePath())
                        .set("limits.memory", "512MiB")
                        // The offender completes a burst's writes one at a time, so the last write takes long.
                        .set("limits.request_timeout", "60s")
                        .set("auth.enabled", "true")
                        .set("etcd.addr", "127.0.0.1:" + etcdPorts.computeIfAbsent(each.id(), id -> FreePorts.next()))
                        .setEnvironment("JAVA_OPTS", TestNode.JAVA_OPTS.replaceFirst("-Xmx\\S+", ""))
                        .setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET)
                        .setEnvironment("RAFTKV_AUTH__CLUSTER_TOKEN", "the-token-of-the-members"));
        node = start(cluster);
        prepare("PUT /admin/consul", "{}");
        prepare("PUT /admin/revisions", "{}");
        prepare("PUT /keys/" + ApiClient.LARGE_PREFIX, "small");
        for (int i = 0; i < ApiClient.LARGE_KEYS; i++) {
            prepare("PUT /keys/" + ApiClient.LARGE_PREFIX + i, ApiClient.LARGE_VALUE);
        }
    }

    @AfterAll
    void stopCluster() {
        cluster.close(failed);
    }

    Stream<Arguments> cases() {
        return Stream.of(Api.values())
                .flatMap(api -> Stream.of(Misbehavior.values()).map(misbehavior -> Arguments.of(api, misbehavior)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void shouldServeAnotherClientAndNameTheOffender(Api api, Misbehavior misbehavior, @TempDir Path home)
            throws IOException {
        String name = (api + "-" + misbehavior).toLowerCase(Locale.ROOT).replace('_', '-');
        try (ApiClient other = connect(api, "beside-" + name);
                ApiClient offender = connect(api, name)) {
            other.acquireLock();

            List<ApiClient.Pending> pending = misbehave(offender, misbehavior);
            Await.that("the offender has reached the limit", Duration.ofSeconds(90), () -> {
                // Each of the gateway's watches needs a connection, and the port may hold fewer connections than
                // watches.
                boolean named = isTopClient(name, misbehavior.limit)
                        || (api == Api.GATEWAY && misbehavior.leaks() && isTopClient(name, LimitKind.ETCD_CONNECTIONS));
                if (misbehavior.leaks()) {
                    // The extra round must not use up the capacity that is reserved for other clients.
                    misbehave(offender, misbehavior);
                }
                return named;
            });

            other.work();
            for (ApiClient.Pending request : pending) {
                request.finish();
            }

            if (runsDoctor(api, misbehavior)) {
                assertThat(doctor(home)).contains("token " + name + " had the highest demand");
            }
            other.work();
        }
        Await.that("the requests have ended", Duration.ofMinutes(2), this::isIdle);
        cluster.nodes().forEach(each -> assertThat(each.logText()).doesNotContain("OutOfMemoryError", "\tat "));
    }

    private List<ApiClient.Pending> misbehave(ApiClient offender, Misbehavior misbehavior) throws IOException {
        int count = switch (misbehavior) {
            case LEAKED_WATCHES, LEAKED_CONNECTIONS, WRITE_BURST -> roundSize();
            case LARGE_LISTS, STOPPED_READER -> 32;
            case LARGE_WRITE_BURST -> 90;
        };
        List<ApiClient.Pending> pending = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            switch (misbehavior) {
                case LEAKED_WATCHES -> offender.leakWatch();
                case LEAKED_CONNECTIONS -> offender.leakConnection();
                case LARGE_LISTS -> pending.add(offender.startList());
                case STOPPED_READER -> offender.startList();
                case WRITE_BURST -> pending.add(offender.startPut("small"));
                case LARGE_WRITE_BURST -> pending.add(offender.startPut(ApiClient.LARGE_VALUE));
            }
        }
        return pending;
    }

    private boolean isTopClient(String token, LimitKind kind) throws IOException {
        String usage =
                TokenAdministrator.send(node, ADMIN, "GET /admin/usage", null).text();
        return Json.mapper().readValue(usage, UsageResponse.class).limits().stream()
                .anyMatch(limit -> limit.limit().endsWith(kind.label())
                        && token.equals(limit.topClient().token()));
    }

    private boolean isIdle() throws IOException {
        String metrics =
                TokenAdministrator.send(node, ADMIN, "GET /metrics", null).text();
        return metrics.contains("_in_flight 1.0\n") && metrics.contains("raftkv_waiting_requests 0.0\n");
    }

    private String doctor(Path home) throws IOException {
        Path token = Files.writeString(Files.createTempFile(home, "token", ""), ADMIN);
        CtlRun run = CtlRun.with(home).endpoints(node.url("")).run("doctor", "--token-file", token.toString());
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.UNHEALTHY);
        return run.out().replaceAll("\\s+", " ");
    }

    private ApiClient connect(Api api, String name) {
        String secret = tokens.create(name, Grant.of(Role.WRITE));
        return switch (api) {
            case NATIVE -> new NativeApiClient(node.httpPort(), name, secret);
            case CONSUL -> new ConsulApiClient(node.httpPort(), name, secret);
            case GATEWAY -> new GatewayApiClient(etcdPorts.get(node.id()), name, secret);
            case ETCD -> new EtcdApiClient(etcdPorts.get(node.id()), name, secret);
        };
    }

    private void prepare(String request, String body) {
        Await.that(
                request,
                Duration.ofMinutes(1),
                () -> TokenAdministrator.send(node, ADMIN, request, body).status() < 300);
    }
}
