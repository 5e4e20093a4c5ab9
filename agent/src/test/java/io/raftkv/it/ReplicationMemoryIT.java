package io.raftkv.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Inspects a real leader's heap, because the engine reads its pool settings only once per process. */
final class ReplicationMemoryIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldFreeReplicationBuffersAfterTheFollowerHasResponded() throws IOException {
        cluster.voters(2);
        TestNode leader = cluster.awaitLeader();

        assertThat(leader.put("large", "x".repeat(500_000)).status()).isEqualTo(201);

        Await.that("the leader holds no replication buffer", Duration.ofSeconds(30), () -> {
            String classes = liveClasses(leader);
            return classes.contains(Replicator.class.getName() + "\n")
                    && !classes.contains(ByteBufferCollector.class.getName() + "\n");
        });
    }

    private static String liveClasses(TestNode node) throws IOException {
        Process jcmd = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/jcmd", Long.toString(node.pid()), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        return new String(jcmd.getInputStream().readAllBytes(), UTF_8);
    }
}
