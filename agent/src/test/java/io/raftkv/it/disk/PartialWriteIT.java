package io.raftkv.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.Writer;
import io.raftkv.it.disk.DiskProbe.Fault;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Injects partial writes. The agent must complete the write or exit, and never acknowledge a torn record. */
@Tag("weekly-processes")
class PartialWriteIT {
    private static final int EXIT_FATAL = 70;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private TestNode node;
    private DiskProbe probe;

    @BeforeEach
    void startSingleNode() {
        cluster.configureNewNodes(made -> {
            probe = DiskProbe.on(made);
            made.set("wal.segment_size", "64KiB");
        });
        node = cluster.single();
    }

    @Test
    void shouldCompleteShortWrites() throws IOException {
        probe.failOnce(Fault.SHORT, "*/data/*");
        try (Writer writer = Writer.start(cluster, 2)) {
            writer.awaitMore(10);
            assertThat(probe.isPending())
                    .as("the fault matches none of the agent's writes")
                    .isFalse();
            probe.failAlways(Fault.SHORT, "*/data/*");
            writer.awaitMore(200);
            assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
            writer.awaitMore(50);
            writer.close();
            node.kill9();
            node.start();
            cluster.awaitReady(node);
            writer.verify(node);
        }
    }

    @Test
    void shouldExitOnTornWriteAndTruncateItOnRestart() throws IOException {
        try (Writer writer = Writer.start(cluster, 2)) {
            writer.awaitMore(50);
            probe.failAlways(Fault.TEAR, "*.wal");
            assertThat(node.awaitExit()).isEqualTo(EXIT_FATAL);
            writer.close();
            assertThat(node.logTail())
                    .contains("fatal error, the agent stops now")
                    .contains("writing at byte")
                    .contains(".wal")
                    .contains("No space left on device");
            probe.repair();
            node.start();
            cluster.awaitReady(node);
            writer.verify(node);
            assertThat(node.put("after", "1").status()).isEqualTo(201);
        }
    }
}
