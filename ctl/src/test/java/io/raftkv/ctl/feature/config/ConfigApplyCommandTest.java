package io.raftkv.ctl.feature.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Files;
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

    @Test
    void shouldRefuseAFileOnlyIfItsSecretDiffers(@TempDir Path home) throws Exception {
        Path file = Files.writeString(home.resolve("new.yaml"), "auth: {jwt_secret: " + "s".repeat(32) + "}");
        String fingerprint = ConfigFile.read("", Files.readAllBytes(file))
                .value("auth.jwt_secret")
                .orElseThrow();
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun.Setup ctl = CtlRun.with(home).endpoints(cluster.endpoints());
            cluster.node(1).configure("auth.jwt_secret", "***0000", "environment", false);
            CtlRun differing = ctl.run("config", "apply", file.toString(), "--yes");
            cluster.node(1).configure("auth.jwt_secret", fingerprint, "environment", false);
            CtlRun same = ctl.run("config", "apply", file.toString(), "--yes");

            assertThat(differing.code()).isEqualTo(ExitCode.REFUSED);
            assertThat(differing.err()).contains("raftkvctl access rotate");
            assertThat(fingerprint).startsWith("***");
            assertThat(same.code()).as(same.err()).isEqualTo(ExitCode.OK);
        }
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
