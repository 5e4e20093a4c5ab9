package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that commands that change a cluster hold the operation lease, a cluster-wide lock, and then release it. */
final class CommandLeaseTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String line) {
        if (line.startsWith("promote")) {
            cluster.node(3).nonvoter(); // the promotion of a voter needs no lease
        }
        return CtlRun.with(home).endpoints(cluster.endpoints()).run(line.split(" "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "remove node3 --yes",
                "promote node3 --yes",
                "leader transfer --to node2",
                "join node4 node4:7000 --yes --no-wait"
            })
    void shouldRefuseChangeWhileAnotherOperationHoldsLease(String line) {
        cluster.lease().heldBy("alice@ops1 pid 4711", "upgrade run");

        CtlRun run = run(line);

        assertThat(run.code()).isEqualTo(ExitCode.LOCKED);
        assertThat(run.err()).contains("alice@ops1 pid 4711 holds lease 1 for 'upgrade run'");
        assertThat(changeRequests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "remove node3 --yes",
                "promote node3 --yes",
                "leader transfer --to node2",
                "join node4 node4:7000 --yes --no-wait"
            })
    void shouldReleaseLeaseAfterChange(String line) {
        assertThat(run(line).code()).isEqualTo(ExitCode.OK);

        assertThat(changeRequests()).hasSize(1);
        assertThat(cluster.lease().isHeld()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "remove node3 --yes",
                "promote node3 --yes",
                "leader transfer --to node3",
                "node drain node3 --yes"
            })
    void shouldOnlyShowTheNewPlanIfARoleChangesBeforeTheLeaseIsHeld(String line) {
        cluster.lease().beforeGrant(cluster.node(2)::nonvoter);

        CtlRun run = run(line);

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("PLAN", "nothing was done", "node2 is now a nonvoter");
        assertThat(run.out()).isEmpty();
        assertThat(changeRequests()).isEmpty();
        assertThat(cluster.node(3).isDraining()).isFalse();
        assertThat(cluster.lease().isHeld()).isFalse();
    }

    @Test
    void shouldReleaseLeaseAfterFailure() {
        assertThat(run("promote nobody --yes").code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(cluster.lease().isHeld()).isFalse();
    }

    private List<String> changeRequests() {
        return java.util.stream.IntStream.rangeClosed(1, 3)
                .boxed()
                .flatMap(number -> cluster.node(number).requests().stream())
                .filter(request -> request.startsWith("POST /cluster/"))
                .toList();
    }
}
