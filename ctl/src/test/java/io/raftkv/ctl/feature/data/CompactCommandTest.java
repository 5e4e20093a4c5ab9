package io.raftkv.ctl.feature.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompactCommandTest {

    @Test
    void shouldWarnThatANodeBelowItsDiskReserveDeletesTheWal(@TempDir Path home) throws IOException {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            cluster.node(1).diskFreeBytes(1);

            assertThat(CtlRun.with(home)
                            .endpoints(cluster.endpoints())
                            .run("compact", "--dry-run")
                            .out())
                    .contains("nodes that are low on disk space (node1) delete the WAL");
        }
    }
}
