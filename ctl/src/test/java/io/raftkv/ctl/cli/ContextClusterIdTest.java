package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A context keeps the ID of its cluster, as SSH keeps a host key. */
final class ContextClusterIdTest {
    private static final String OTHER_ID = "0e0e0000-0000-4000-8000-000000000002";

    private FakeCluster cluster;
    private CtlRun.Setup ctl;

    @BeforeEach
    void learn(@TempDir Path home) throws IOException {
        cluster = FakeCluster.of(3);
        ctl = CtlRun.with(home);
        succeed("context add local --endpoints " + cluster.endpoints());
        succeed("kv put a 1");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldSendAWriteToTheNextEndpointIfOneBelongsToAnotherCluster() {
        cluster.node(1).clusterId(OTHER_ID);
        int before = cluster.node(1).requests().size();

        succeed("kv put a 2");

        assertThat(cluster.value("a")).isEqualTo("2");
        assertThat(cluster.node(1).requests().stream().skip(before)).containsOnly("GET /version");
    }

    @Test
    void shouldKeepTheIdIfTheEndpointsAreOverridden() throws IOException {
        try (FakeCluster other = FakeCluster.withId(UUID.fromString(OTHER_ID))) {
            assertThat(run("kv put a 2 --context local --endpoints " + other.endpoints())
                            .code())
                    .isEqualTo(ExitCode.REFUSED);
            assertThat(other.keyCount()).isZero();

            succeed("kv put a 2 --endpoints " + other.endpoints());
        }
    }

    @Test
    void shouldLetItsOwnClusterRepresentTheContextEvenIfAnotherHasMoreNodes() {
        cluster.node(1).clusterId(OTHER_ID);
        cluster.node(2).clusterId(OTHER_ID);

        assertThat(run("status -o json").out())
                .contains("MIXED_CLUSTERS")
                .containsPattern("\"cluster_id\" ?: ?\"" + cluster.clusterId());
    }

    @Test
    void shouldAcceptTheNewClusterOnlyAfterThePrintedCommand() {
        replaceCluster();
        run("status");
        run("doctor");
        CtlRun refused = run("kv put a 2");
        assertThat(cluster.value("a")).isEqualTo("1");

        succeed(refused.err().replaceFirst("(?s).*raftkvctl (context set [^\n]*)\n", "$1"));
        succeed("kv put a 2");

        assertThat(cluster.value("a")).isEqualTo("2");
    }

    @Test
    void shouldForgetTheIdWithTheContext() {
        replaceCluster();

        succeed("context remove local");
        succeed("context add local --endpoints " + cluster.endpoints());

        succeed("kv put a 2");
    }

    private void replaceCluster() {
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).clusterId(OTHER_ID);
        }
    }

    private CtlRun run(String line) {
        return ctl.run(line.split(" "));
    }

    private void succeed(String line) {
        CtlRun run = run(line);
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
    }
}
