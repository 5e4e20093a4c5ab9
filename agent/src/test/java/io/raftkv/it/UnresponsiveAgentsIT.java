package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the diagnostics that a failed test saves for unresponsive agents. */
@Tag("weekly-processes")
final class UnresponsiveAgentsIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldSaveThreadDumpOfEachUnresponsiveAgentAndPrintItsPath() {
        TestNode responsive = cluster.single();
        TestNode waiting =
                cluster.joining("waiting", cluster.newNode("never-started")).launch();
        Await.that(
                "the joining node waits for its cluster",
                TestCluster.LEADER_WITHIN,
                () -> waiting.get("/health").status() == 503);
        TestNode paused =
                cluster.newNode("paused").set("raft.enabled", "false").start().pause();

        String printed = captureStderr(() -> cluster.close(true));

        Path kept = cluster.home().toAbsolutePath();
        assertThat(printed).contains(kept.resolve("waiting/threads.txt").toString());
        assertThat(kept.resolve("waiting/agent.log")).exists();
        assertThat(kept.resolve("waiting/threads.txt")).content().contains("\"main\"", "Locked ownable synchronizers");
        assertThat(printed).contains(kept.resolve("paused/threads.txt").toString());
        assertThat(printed).doesNotContain(responsive.id() + "/threads.txt");
        assertThat(paused.isAlive()).isFalse();
    }

    private static String captureStderr(Runnable work) {
        PrintStream before = System.err;
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        System.setErr(new PrintStream(errors, true, StandardCharsets.UTF_8));
        try {
            work.run();
        } finally {
            System.setErr(before);
        }
        return errors.toString(StandardCharsets.UTF_8);
    }
}
