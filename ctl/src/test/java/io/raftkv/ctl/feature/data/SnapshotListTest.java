package io.raftkv.ctl.feature.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.feature.data.SnapshotCommand.SnapshotListCommand;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.SnapshotManifestCodec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotListTest {
    @Test
    void shouldListSnapshotsUsingHostCommands(@TempDir Path home) throws Exception {
        Path data = home.resolve("the data");
        HostConnector hosts = new HostConnector(Map.of(), node -> Optional.empty());
        Host host = hosts.thisMachine();
        assertThat(SnapshotListCommand.listOnHost(host, data)).isEmpty();
        DataDirectoryFixture.create(data, 60, 100);

        var usable = SnapshotListCommand.listOnHost(host, data).get(0);
        Path snapshot = Path.of(usable.path());
        String file = SnapshotManifestCodec.read(new LocalDisk(), snapshot)
                .files()
                .get(0)
                .name();
        Files.delete(snapshot.resolve(file));

        assertThat(usable.index()).isEqualTo(60);
        assertThat(usable.problem()).isNull();
        assertThat(SnapshotListCommand.listOnHost(host, data).get(0).problem()).contains(file + " is missing");
    }
}
