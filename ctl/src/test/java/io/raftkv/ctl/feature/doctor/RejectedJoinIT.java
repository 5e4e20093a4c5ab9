package io.raftkv.ctl.feature.doctor;

import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A member that has lost its volume keeps running if it has initial members, as in containers. */
@Tag("weekly-processes")
final class RejectedJoinIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldAdviseARebuildForAMemberThatWaitsWithAnEmptyDirectory(@TempDir Path home) {
        cluster.configureNewNodes(node -> node.running(KillableCtl.AGENT.resolve("bin/raftkv-agent")));
        List<TestNode> nodes = cluster.voters(3);
        String urls = nodes.stream().map(node -> node.url("")).collect(Collectors.joining(","));

        cluster.node("node3")
                .kill9()
                .wipe()
                .set("raft.join_addr", null)
                .set("raft.initial_members", urls)
                .launch();

        Await.that(
                "status advises a rebuild",
                Duration.ofMinutes(1),
                () -> CtlRun.with(home)
                        .endpoints(urls)
                        .run("status", "-o", "json")
                        .out()
                        .contains("\"rebuild\""));
    }
}
