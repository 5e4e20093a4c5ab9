package io.raftkv.ctl.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeAddressSelectorTest {
    @Test
    void shouldUseTheAddressThatRespondedWhenTheAdvertisedOneDoesNot(@TempDir Path home) throws Exception {
        try (FakeCluster cluster = FakeCluster.of(2)) {
            cluster.node(2).stop();
            cluster.node(1).advertise(cluster.node(2).url()); // Nothing listens at this address.
            CtlRun.Setup ctl = CtlRun.with(home).endpoints(cluster.node(1).url());

            ctl.run("snapshot", "create");
            ctl.run("backup", "create", home.resolve("backup.tar.gz").toString());

            assertThat(String.join(" ", cluster.node(1).requests())).contains("/admin/snapshot", "/admin/backup");
        }
    }
}
