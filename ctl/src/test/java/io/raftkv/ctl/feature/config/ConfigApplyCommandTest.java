package io.raftkv.ctl.feature.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfigApplyCommandTest {
    @Test
    void shouldReportWhyNoNodeResponds(@TempDir Path home) throws Exception {
        String endpoints;
        try (FakeCluster cluster = FakeCluster.of(1)) {
            endpoints = cluster.endpoints();
        }

        CtlRun run = CtlRun.with(home).endpoints(endpoints).run("config", "apply", "--set", "log.level=warn", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("has no reachable leader", "refused").doesNotContain("not a member");
    }

    /** The first node to restart could no longer communicate with the others. */
    @Test
    void shouldRefuseRollingTlsChange(@TempDir Path home) throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            for (String key : new String[] {"tls.enabled", "raft.tls.enabled"}) {
                CtlRun run = CtlRun.with(home)
                        .endpoints(cluster.endpoints())
                        .run("config", "apply", "--set", key + "=true", "--yes");

                assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
                assertThat(run.err()).contains(key + " cannot be changed on its own", "raftkvctl access enable");
            }
        }
    }
}
