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
    void shouldRejectBadLimitsEvenInDryRun() throws IOException {
        try (FakeCluster cluster = FakeCluster.of(2)) {

            CtlRun.Setup ctl = CtlRun.with(home).endpoints(cluster.endpoints());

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
