package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.testing.FakeHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnmountedVolumeTest {
    @Test
    void shouldPlanNoDataDirectoryBeneathADeclaredVolumeUnlessItIsMounted(@TempDir Path home) throws IOException {
        FakeHosts hosts = FakeHosts.in(home);
        hosts.start(1, "inactive");
        hosts.fstab("proc /proc proc defaults\n/dev/vdb " + home + "/my\\040disk ext4 noauto\n");
        Path link = Files.createSymbolicLink(home.resolve("link"), home.resolve("my disk/raftkv"));
        NodeEntry node = new NodeEntry(
                "node1", "http://127.0.0.1:1", Optional.of("host1"), Optional.empty(), Optional.empty(), false);

        try (HostConnector connector =
                new HostConnector(Map.of(HostConnector.SSH_PROGRAM, hosts.ssh()), entry -> Optional.empty())) {
            NodeFileAccess files = connector.service(node).files();

            assertThatThrownBy(() -> files.setAsidePath(link)).hasMessageContaining("my disk is in /etc/fstab");
            assertThatThrownBy(() -> files.setAsidePathForRemoved(home.resolve("my disk")))
                    .hasMessageContaining("is not mounted");
            assertThat(files.unmountedVolume().apply(Path.of("/proc/raftkv"))).isEmpty();
            assertThat(files.unmountedVolume().apply(home.resolve("my disk 2"))).isEmpty();
        }
    }
}
