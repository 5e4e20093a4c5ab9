package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Without SSH access, as in containers, commands that need a host must point to the container runbook. */
final class WithoutSshTest {
    private static final String RUNBOOK = "raftkvctl runbook show containers";

    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = FakeCluster.of(3);
        assertThat(run("context add test --endpoints " + cluster.endpoints()).code())
                .isEqualTo(ExitCode.OK);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replace node2 --yes",
                "remove node2 --wipe --yes",
                "node restart --all --yes",
                "node logs",
                "node start node2",
                "upgrade rollback --yes",
                "config apply --set cache.max_size=5 --yes",
                "recover quorum --dry-run",
                "cluster destroy --dry-run",
                "data verify --node node2",
                "snapshot list",
                "tls renew --dry-run",
                "login --host node2"
            })
    void shouldPointToContainerRunbookWhenRefusing(String command) {
        CtlRun run = run(command);

        assertThat(run.code()).isNotEqualTo(ExitCode.OK);
        assertThat(run.err()).contains("SSH").containsOnlyOnce(RUNBOOK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "health", "doctor"})
    void shouldPointToContainerRunbookOnceForAllFindings(String command) {
        cluster.node(2).stop();
        cluster.node(3).stop();

        assertThat(run(command).out()).containsOnlyOnce(RUNBOOK);
    }

    @Test
    void shouldNotMentionContainersUnlessHostAccessIsMissing() {
        assertThat(run("health").out()).contains("HEALTHY").doesNotContain(RUNBOOK);
        assertThat(run("remove node9 --yes").err()).contains("try:").doesNotContain(RUNBOOK);

        run("context set --node id=node1,ssh=node1,http=" + cluster.node(1).url());
        assertThat(run("node logs node9").err()).contains("context sync").doesNotContain(RUNBOOK);
    }

    /** Both tokens expire in an hour, but a token with a TTL of at most an hour is meant for a single task. */
    @ParameterizedTest
    @CsvSource({"3600, false", "86400, true"})
    void shouldWarnOnlyAboutExpiryOfLongLivedToken(long ttlSeconds, boolean warns) {
        long expiry = Instant.now().getEpochSecond() + 3600;
        String claims = "{\"iat\":" + (expiry - ttlSeconds) + ",\"exp\":" + expiry + "}";
        String token =
                "e30." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8))
                        + ".c2ln";

        String report = CtlRun.with(home)
                .environment("RAFTKVCTL_TOKEN", token)
                .run("doctor", "--context", "test")
                .out();

        assertThat(report).contains("examined");
        assertThat(report.contains("your token expires")).as(report).isEqualTo(warns);
    }

    @Test
    void shouldEnableEtcdApiOnlyOnceEveryNodeIsConfigured() {
        configureAll("server.http_addr", ":8080");
        configureAll("limits.max_request_size", "1MiB");
        cluster.node(3).configure("etcd.client_ca", "/ca.pem", "environment", false);

        CtlRun refused = run("etcd enable --yes");
        assertThat(refused.code()).as(refused.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err())
                .contains("etcd.addr=:2379 and limits.max_request_size=3MiB and etcd.client_ca")
                .containsOnlyOnce(RUNBOOK);
        assertThat(cluster.hasRevisionHistory()).isFalse();

        configureAll("etcd.addr", ":2379");
        configureAll("etcd.client_ca", "/ca.pem");
        configureAll("limits.max_request_size", "3MiB");

        CtlRun enabled = run("etcd enable --yes");
        assertThat(enabled.code()).as(enabled.err()).isEqualTo(ExitCode.OK);
        assertThat(enabled.out() + enabled.err()).doesNotContain("UNSECURED", "kit create");
        assertThat(cluster.hasRevisionHistory()).isTrue();
    }

    private void configureAll(String key, String value) {
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).configure(key, value, "environment", false);
        }
    }

    private CtlRun run(String command) {
        return CtlRun.with(home).run(command.split(" "));
    }
}
