package io.raftkv.ctl.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.it.cluster.TestResponse;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real Consul clients do their usual work on RaftKV's Consul API, each with the token and configuration from its guide.
 * {@code CLUSTER.follow} runs a guide's example commands.
 */
@Tag("release-programs")
final class ProgramsIT {
    private static final int LARGE_STATE_BYTES = 1_800_000;

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster();

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    @Test
    void shouldSwitchOverAndFailOverPatroniWithoutLosingRows() throws Exception {
        try (Patroni first = new Patroni(host, "pg1");
                Patroni second = new Patroni(host, "pg2")) {
            Patroni.startPair(first, second, host.endpoint(Patroni.GUIDE));
            first.sql("insert into orders values (1)");

            first.switchOverTo(second);
            first.awaitSynchronousStandby();
            second.sql("insert into orders values (2)");

            second.crash();
            first.awaitPrimary();
            first.sql("insert into orders values (3)");
            assertThat(first.sql("select id from orders order by id").lines()).containsExactly("1", "2", "3");
        }
    }

    @Test
    void shouldActivateTheVaultStandbyAfterAStepDownAndAfterACrash() throws Exception {
        ConsulEndpoint endpoint = host.endpoint(Vault.GUIDE);
        Vault first = Vault.initialize(host, endpoint);
        Vault second = first.startAnother(endpoint);
        first.write("database/password", "one");
        first.write("obsolete", "unused");
        assertThat(first.list()).containsExactly("database/", "obsolete");
        assertThat(second.isActive()).isFalse();

        first.stepDown();
        second.awaitActive();
        assertThat(first.isActive()).isFalse();
        assertThat(second.read("database/password")).isEqualTo("one");
        second.write("database/password", "two");
        second.delete("obsolete");

        second.process().kill();
        first.awaitActive();
        assertThat(first.read("database/password")).isEqualTo("two");
        assertThat(first.list()).containsExactly("database/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"terraform", "tofu"})
    void shouldStoreAndLockTerraformState(String binary) throws Exception {
        ConsulEndpoint endpoint = host.endpoint(Terraform.GUIDE);
        Terraform terraform = new Terraform(host, binary, endpoint);
        terraform.apply("small");

        RunningProgram abandoned = terraform.startApply("abandoned");
        HeldLock lock = HeldLock.read(endpoint, terraform.statePath() + "/.lock");
        assertThat(terraform.start("plan").fail()).contains("Error acquiring the state lock", lock.session());
        abandoned.kill();
        terraform.start("force-unlock", "-force", lock.session()).succeed();
        assertThat(endpoint.get("/v1/session/info/" + lock.session()).json()).isEmpty();
        Await.that(
                "the lock delay ends",
                Duration.ofMinutes(1),
                () -> terraform.start("plan").awaitExit() == 0);
        terraform.apply("unlocked");

        terraform.start("workspace", "new", "large").succeed();
        String large = "x".repeat(LARGE_STATE_BYTES);
        terraform.apply(large);
        terraform.assertApplied(large);
        assertThat(terraform.start("workspace", "list").succeed()).contains("default", "* large");
        terraform.start("workspace", "select", "default").succeed();
        terraform.assertApplied("unlocked");

        terraform.connectLike(ConsulCli.direct(host, CLUSTER, "node2"));
        terraform.assertApplied("unlocked");
    }

    @Test
    void shouldAddAndRemoveTraefikRoutes() throws Exception {
        HttpServer shop = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        shop.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        shop.start();
        try {
            Traefik traefik = new Traefik(host);
            traefik.awaitStatus("/shop", 404);

            CLUSTER.follow(
                    Traefik.GUIDE,
                    "kv put",
                    Map.of(
                            "http://shop1:3000",
                            "http://127.0.0.1:" + shop.getAddress().getPort()));
            traefik.awaitStatus("/shop", 204);

            // With a newer route present, only tombstones can change the prefix's index when the first is deleted.
            CLUSTER.ctl("kv", "put", "traefik/http/routers/cart/service", "shop");
            CLUSTER.ctl("kv", "put", "traefik/http/routers/cart/rule", "PathPrefix(`/cart`)");
            traefik.awaitStatus("/cart", 204);
            CLUSTER.follow(Traefik.GUIDE, "kv delete", Map.of());
            traefik.awaitStatus("/shop", 404);
            traefik.awaitStatus("/cart", 204);
        } finally {
            shop.stop(0);
        }
    }

    @Test
    void shouldRefreshSpringOnlyWhenItsPropertiesChange() throws Exception {
        List<String> watched = List.of("/v1/kv/config/billing/");
        CLUSTER.follow(SpringApplication.GUIDE, "kv put", Map.of());
        RunningProgram application = SpringApplication.start(host);
        application.awaitOutput("currency=EUR");

        CLUSTER.ctl("kv", "put", "config/shipping/invoice/currency", "USD");
        host.haproxy().awaitRequests(1, watched);
        CLUSTER.follow(SpringApplication.GUIDE, "kv put", Map.of("EUR", "CHF"));
        application.awaitOutput("currency=CHF");

        assertThat(application.output()).containsOnlyOnce("currency=EUR");
    }

    @Test
    void shouldHoldABlockingQueryInHaproxyWithoutLoggingItsToken() throws Exception {
        ConsulEndpoint endpoint = host.endpoint(ConsulCli.GUIDE);
        CLUSTER.ctl("kv", "put", "jobs/quiet", "value");
        String path = "/v1/kv/jobs/quiet";
        long index = endpoint.get(path).json().at("/0/ModifyIndex").asLong();

        TestResponse response = endpoint.get(path + "?wait=4s&index=" + index + "&token=" + endpoint.token());

        assertThat(response.status()).isEqualTo(200);
        Await.that(
                "HAProxy logs both requests",
                KillableCtl.STEP_MAX,
                () -> host.haproxy()
                                .log()
                                .lines()
                                .filter(line -> line.contains(path))
                                .count()
                        == 2);
        assertThat(host.haproxy().log()).doesNotContain(endpoint.token());
    }

    @Test
    void shouldExportAndImportWithConsulKv() throws Exception {
        ConsulCli consul = ConsulCli.direct(host, CLUSTER, "node2");
        consul.run("kv", "put", "-flags=42", "jobs/kv/color", "blue");
        String export = consul.run("kv", "export", "jobs/kv/");
        consul.run("kv", "delete", "-recurse", "jobs/kv/");
        assertThat(consul.start("kv", "get", "jobs/kv/color").fail()).contains("No key exists");

        consul.run("kv", "import", "@" + host.write("jobs.json", export));

        assertThat(consul.run("kv", "get", "-detailed", "jobs/kv/color")).containsPattern("Flags +42");
        assertThat(CLUSTER.ctl("kv", "get", "jobs/kv/color")).isEqualTo("blue");
        assertThat(consul.start("kv", "put", "vault/foreign", "value").fail()).contains("Permission denied");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldLimitTheHoldersOfAConsulLock(int holdersMax) throws Exception {
        ConsulCli consul = ConsulCli.direct(host, CLUSTER, "node3");
        String prefix = "jobs/lock" + holdersMax;
        List<RunningProgram> holders = new ArrayList<>();
        for (int i = 0; i < holdersMax; i++) {
            holders.add(consul.startJob(prefix, holdersMax));
            holders.get(i).awaitOutput(ConsulCli.JOB_STARTED);
        }

        RunningProgram waiting = consul.startJob(prefix, holdersMax);
        assertThat(consul.start("lock", "-n=" + holdersMax, "-timeout=1s", prefix, "true")
                        .fail())
                .contains("timeout during lock acquisition");
        assertThat(waiting.output()).doesNotContain(ConsulCli.JOB_STARTED);

        holders.get(0).input("").awaitExit();
        waiting.awaitOutput(ConsulCli.JOB_STARTED);
        waiting.input("").succeed();
    }

    @ParameterizedTest
    @CsvSource({"key,-key=jobs/key/color", "keyprefix,-prefix=jobs/keyprefix/"})
    void shouldRunConsulWatchHandlers(String type, String selector) throws Exception {
        ConsulCli consul = ConsulCli.direct(host, CLUSTER, "node2");
        RunningProgram watch = consul.start("watch", "-type=" + type, selector, "cat");
        for (String color : List.of("blue", "green")) {
            consul.run("kv", "put", "jobs/" + type + "/color", color);
            watch.awaitOutput(Base64.getEncoder().encodeToString(color.getBytes(UTF_8)));
        }
    }

    @Test
    void shouldServeThePythonLibrary() throws Exception {
        assertThat(new ClientLibraries(host, CLUSTER, "node2").runPython()).endsWith("passed");
    }

    @Test
    void shouldServeTheNodeLibrary() throws Exception {
        assertThat(new ClientLibraries(host, CLUSTER, "node3").runNode()).endsWith("passed");
    }
}
