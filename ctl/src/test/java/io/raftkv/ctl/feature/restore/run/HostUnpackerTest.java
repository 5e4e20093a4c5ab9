package io.raftkv.ctl.feature.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.disk.LocalDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostUnpackerTest {
    /** Records its arguments, and whether its standard input is still open, in which case timeout exits with 124. */
    private static final String AGENT = """
            #!/bin/sh
            echo "$*" >"%1$s/arguments"
            timeout 0.5 cat >/dev/null; echo $? >"%1$s/input"
            """;

    @TempDir
    private Path home;

    /**
     * With {@code --throwaway}, the agent exits when its standard input closes. That is its only sign that raftkvctl
     * was killed, locally or over SSH.
     */
    @Test
    void shouldUnpackInProcessThatExitsWithItsParent() throws Exception {
        Path data = home.resolve("data");
        Path archive = home.resolve("a.tar.gz");
        DataDirectoryFixture.create(data, 60, 60);
        new BackupWriter(new LocalDisk(), Clock.systemUTC())
                .write(DataDirectoryFixture.source(data, 60, 60), archive, BackupProgressListener.NONE);
        RestorePoint point = new RestorePointSearch(new LocalDisk(), Optional.empty())
                .find(List.of(archive), RestoreTarget.LATEST, BackupProgressListener.NONE);
        RestoreParameters parameters = new RestoreParameters(
                archive.toString(),
                List.of(),
                null,
                RestorePointSummary.of(point),
                null,
                "prod",
                List.of(),
                0,
                null,
                null,
                null,
                false);
        Path program = Files.writeString(home.resolve("agent"), AGENT.formatted(home));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        Path staging = Files.createDirectory(home.resolve("staging"));

        try (HostConnector hosts = new HostConnector(Map.of(), node -> Optional.empty())) {
            Host host = hosts.host(NodeEntry.local("node1", "http://localhost:1", data));
            OfflineAgentRunner agent = new OfflineAgentRunner(host, program.toString(), false);
            new HostUnpacker(host, agent, Optional.of(point), Optional.empty())
                    .unpack(parameters, staging.resolve("data"), ProgressListener.NONE);
        }

        assertThat(home.resolve("arguments")).content().startsWith("--throwaway offline unpack ");
        assertThat(home.resolve("input")).hasContent("124");
        assertThat(staging).as("no copy is left").isEmptyDirectory();
    }
}
