package io.raftkv.ctl.feature.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.auth.Tokens;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeClock;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Diagnoses a real leader whose clock is so far ahead that it rejects valid tokens. Requires libfaketime. */
final class LeaderClockIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @TempDir
    private Path home;

    private TestNode leader;

    @Test
    void shouldReportALeaderThatRejectsTokensBecauseOfItsClock() {
        cluster.configureNewNodes(node -> {
            node.running(KillableCtl.AGENT.resolve("bin/raftkv-agent"))
                    .set("auth.enabled", "true")
                    .setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET);
            FakeClock.environment("+30d").forEach(node::setEnvironment);
        });
        leader = cluster.single();
        assertThat(leader.logText()).as("libfaketime must be installed").doesNotContain("cannot be preloaded");

        assertThat(run(20, "kv", "put", "a", "1").code()).isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(run(20, "status").out())
                .contains("DEGRADED", "CLOCK_WRONG", "ahead of this machine's", "timedatectl");
        assertThat(run(20, "health").code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(run(20, "doctor", "--no-hosts", "-o", "name").outLines())
                .startsWith("CLOCK_WRONG")
                .doesNotContain("TOKEN");
        assertThat(run(60, "health").code())
                .as("a token that the leader accepts")
                .isEqualTo(ExitCode.OK);
    }

    private CtlRun run(int tokenDays, String... command) {
        long expires = Instant.now().plus(Duration.ofDays(tokenDays)).getEpochSecond();
        return CtlRun.with(home)
                .environment("RAFTKVCTL_TOKEN", Tokens.until("admin", expires))
                .endpoints(leader.url(""))
                .run(command);
    }
}
