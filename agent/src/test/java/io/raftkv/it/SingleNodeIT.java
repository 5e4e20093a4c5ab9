package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.Writer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a node with {@code raft.enabled: false}, which runs as a Raft cluster of one. */
class SingleNodeIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    @Tag("weekly-processes")
    void shouldKeepEveryAcknowledgedWriteAcrossKill9() throws IOException {
        TestNode node = cluster.single();
        try (Writer writer = Writer.start(cluster, 4)) {
            for (int round = 0; round < Campaign.scaled(2, 10); round++) {
                writer.awaitMore(200);
                node.kill9();
                node.start();
                cluster.awaitReady(node);
            }
            writer.close();
            writer.verify(node);
        }
    }

    @Test
    @Tag("smoke")
    void shouldShutDownGracefullyOnSigterm() throws IOException {
        TestNode node = cluster.single();
        assertThat(node.put("a", "1").status()).isEqualTo(201);

        assertThat(node.terminate()).isZero();

        assertThat(lastLine(node)).contains("agent stopped reason=\"SIGTERM");
        node.start();
        cluster.awaitReady(node);
        assertThat(node.get("/keys/a").text()).isEqualTo("1");
    }

    /** Each startup phase is identified by a log line, after which the test sends the signal. */
    @Test
    @Tag("weekly-processes")
    void shouldExitOnSigtermInEveryStartupPhase() throws IOException {
        TestNode node = cluster.single();
        assertThat(node.put("a", "1").status()).isEqualTo(201);
        node.terminate();

        for (String phase :
                List.of("auth.enabled is false", "start decision", "raft engine started", "http listening")) {
            int before = node.logText().length();
            node.launch();
            Await.that(
                    phase + " in " + node.log(),
                    Duration.ofSeconds(60),
                    () -> node.logText().substring(before).contains(phase));

            assertThat(node.terminate()).as(phase).isZero();
            assertThat(lastLine(node)).as(phase).contains("SIGTERM");
        }

        assertThat(node.logText()).doesNotContain("is the port already in use");

        node.start();
        cluster.awaitReady(node);
        assertThat(node.get("/keys/a").text()).isEqualTo("1");
    }

    @Test
    @Tag("weekly-processes")
    void shouldExitOnSigtermWhileWaitingToJoin() {
        TestNode node = cluster.newNode("late")
                .set("raft.join_addr", "http://127.0.0.1:" + FreePorts.next())
                .launch();
        Await.that(
                "the decision in " + node.log(),
                Duration.ofSeconds(60),
                () -> node.logText().contains("start decision=Join"));

        assertThat(node.terminate()).isZero();
        assertThat(lastLine(node)).contains("stopped during startup because it received SIGTERM");
    }

    private static String lastLine(TestNode node) {
        List<String> lines = node.logText().lines().toList();
        return lines.get(lines.size() - 1);
    }

    @Test
    void shouldOpenNoRaftPortReachableFromOutside() {
        TestNode node = cluster.single();

        String listening = cluster.shell("ss -ltnp | grep pid=" + node.pid() + " | awk '{print $4}'");

        assertThat(listening.lines().toList())
                .singleElement()
                .asString()
                .endsWith(node.url("").replaceAll(".*:", ":"));
    }
}
