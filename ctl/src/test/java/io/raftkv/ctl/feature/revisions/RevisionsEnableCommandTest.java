package io.raftkv.ctl.feature.revisions;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RevisionsEnableCommandTest {
    @TempDir
    private Path home;

    @Test
    void shouldNameOlderMembersAndRejectBadLimitsEvenInDryRun() throws IOException {
        try (FakeCluster cluster = FakeCluster.of(2)) {
            cluster.withoutTtl(); // simulates version 1.1
            CtlRun.Setup ctl = CtlRun.with(home).endpoints(cluster.endpoints());

            CtlRun refused = ctl.run("revisions", "enable", "--dry-run");

            assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
            assertThat(refused.err()).contains("node1, node2 is too old");
            assertThat(ctl.run("revisions", "status").out()).contains("is disabled");
            for (String limit :
                    List.of("--max-age=1s", "--max-age=x", "--max-size=5", "--max-size=2TiB", "--revision-above=-1")) {
                assertThat(ctl.run("revisions", "enable", "--dry-run", limit).code())
                        .as(limit)
                        .isEqualTo(ExitCode.USAGE);
            }
        }
    }
}
