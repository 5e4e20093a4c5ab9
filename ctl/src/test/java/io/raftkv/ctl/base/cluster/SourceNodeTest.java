package io.raftkv.ctl.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which node is chosen as the source of a snapshot, and the error if no node is suitable. */
final class SourceNodeTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldNotChooseFollowerWithStalledDisk() throws Exception {
        try (FakeCluster three = FakeCluster.of(3)) {
            three.node(2).stopReplicating(HealthProblem.DISK_STALLED);

            CtlRun.with(home).endpoints(three.endpoints()).run("snapshot", "create");

            assertThat(three.node(3).requests()).anyMatch(request -> request.contains("/admin/snapshot"));
            assertThat(three.node(2).requests()).noneMatch(request -> request.contains("/admin/snapshot"));
        }
    }

    @Test
    void shouldReportRejectedToken() {
        cluster.node(1).rejectStatsRequests(); // Rejects /stats as if the token had expired.

        CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run("snapshot", "create");

        assertThat(run.code()).isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(run.err()).contains(cluster.node(1).url(), "the token has expired", "--token-file");
    }

    @Test
    void shouldReportUnreachableAddress() {
        String endpoint = cluster.endpoints();
        cluster.node(1).stop();

        CtlRun run = CtlRun.with(home).endpoints(endpoint).run("snapshot", "create");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains(endpoint + " is unreachable: Connection refused");
    }
}
