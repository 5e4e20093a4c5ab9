package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.AgentExitCode;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Injects a deadlock with a Java agent. The node must log the threads involved and exit. */
final class HangIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldExitWithDistinctCodeOnDeadlockAndServeAfterRestart() throws Exception {
        Path trigger = cluster.home().resolve("hang-now");
        TestNode node = cluster.newNode("node1")
                .set("raft.enabled", "false")
                .setEnvironment("JAVA_OPTS", TestNode.JAVA_OPTS + " -javaagent:" + jar() + "=" + trigger)
                .start();
        cluster.awaitReady(node);
        assertThat(node.put("key", "value").status()).isEqualTo(201);

        Files.createFile(trigger);

        assertThat(node.awaitExit()).isEqualTo(AgentExitCode.HUNG.value());
        assertThat(node.logText())
                .contains("ERROR FatalErrorHandler thread name=\"hang-one\" state=WAITING")
                .contains("held_by=\"hang-other\" at=\"");
        assertThat(node.logText().lines().reduce((before, last) -> last).orElseThrow())
                .contains(
                        "fatal error, the agent stops now", "hang-one waits for hang-other", "remedy=\"start the node");

        node.setEnvironment("JAVA_OPTS", null).start();
        cluster.awaitReady(node);
        assertThat(node.get("/keys/key").text()).isEqualTo("value");
        assertThat(node.get("/metrics").text().lines())
                .as("the next process reports the hang")
                .filteredOn(line -> line.startsWith("raftkv_hang_timestamp_seconds"))
                .singleElement()
                .asString()
                .doesNotEndWith(" 0.0");
        assertThat(node.get("/admin/history").text())
                .containsSubsequence("STARTED", "LEADER_WON", "FAILED", "hang-one waits for hang-other", "STARTED")
                .doesNotContain("VANISHED");
    }

    private Path jar() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Hang.class.getName());
        String file = Hang.class.getName().replace('.', '/') + ".class";
        Path jar = cluster.home().resolve("hang.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream bytes = Hang.class.getClassLoader().getResourceAsStream(file)) {
            out.putNextEntry(new JarEntry(file));
            bytes.transferTo(out);
        }
        return jar;
    }

    /** The Java agent, which runs in the node's process. */
    public static final class Hang {
        private static final long POLL_NANOS = 10_000_000;

        private Hang() {}

        /** @param trigger the file whose creation makes two threads deadlock */
        public static void premain(String trigger) {
            Lock one = new ReentrantLock();
            Lock other = new ReentrantLock();
            CyclicBarrier both = new CyclicBarrier(2, () -> {
                while (!Files.exists(Path.of(trigger))) {
                    LockSupport.parkNanos(POLL_NANOS);
                }
            });
            start("hang-one", one, other, both);
            start("hang-other", other, one, both);
        }

        private static void start(String name, Lock mine, Lock others, CyclicBarrier both) {
            Thread thread = new Thread(
                    () -> {
                        mine.lock();
                        try {
                            both.await();
                        } catch (Exception e) {
                            throw new IllegalStateException(e);
                        }
                        others.lock();
                    },
                    name);
            thread.setDaemon(true);
            thread.start();
        }
    }
}
