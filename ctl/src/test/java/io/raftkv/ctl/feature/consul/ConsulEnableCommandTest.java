package io.raftkv.ctl.feature.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConsulEnableCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = FakeCluster.of(2);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldWarnThatItIsPermanentAndChangeNothingUntilConfirmed() {
        assertThat(run("consul", "enable", "--dry-run").out()).contains("cannot be disabled", "datacenter dc1");
        assertThat(run("consul", "enable").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(cluster.node(1).requests()).doesNotContain("PUT /admin/consul");

        assertThat(run("consul", "enable", "--yes").err()).contains("cannot be disabled");
        assertThat(cluster.node(1).requests()).containsOnlyOnce("PUT /admin/consul");
    }

    private CtlRun run(String... line) {
        return CtlRun.with(home).endpoints(cluster.endpoints()).run(line);
    }
}
