package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.datadir.FileView;
import io.raftkv.datadir.LocalDataMover;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts that a host runs, carried out by the shell of this machine: they see what Java sees. */
final class HostFileViewTest {
    @TempDir
    private Path directory;

    private FileView files;
    private Path data;

    @BeforeEach
    void makeData() throws IOException {
        files = new HostFileView(new HostConnector(Map.of(), node -> Optional.empty())
                .host(NodeEntry.local("node1", "http://localhost:1", directory)));
        data = Files.createDirectory(directory.resolve("it's $(here)\n -data"));
        Files.writeString(data.resolve("LOCK"), "");
    }

    @Test
    void shouldDetectMountPoint() throws IOException {
        for (FileView way : List.of(files, LocalDataMover.FILES)) {
            assertThat(way.isMountPoint(Path.of("/proc"))).isTrue();
            assertThat(way.isMountPoint(data)).isFalse();
        }
    }

    @Test
    void shouldDetectNonEmptyDirectory() throws IOException {
        for (String name : List.of(".hidden", "..odd", "with blank")) {
            Path only = Files.writeString(data.resolve(name), name);
            for (FileView way : List.of(files, LocalDataMover.FILES)) {
                assertThat(way.hasContents(data, Set.of("LOCK"))).as(name).isTrue();
                assertThat(way.hasContents(data, Set.of("LOCK", name))).as(name).isFalse();
            }
            Files.delete(only);
        }
    }

    @Test
    void shouldReportUsedAndUsableBytes() throws IOException {
        Files.write(data.resolve("log"), new byte[1 << 20]);
        for (FileView way : List.of(files, LocalDataMover.FILES)) {
            assertThat(way.usedBytes(data)).isBetween(1L << 20, 2L << 20);
            assertThat(way.usedBytes(directory.resolve("none"))).isZero();
            assertThat(way.usableBytes(directory.resolve("none/deeper"))).isPositive();
        }
    }

    @Test
    void shouldResolveSymlinkTarget() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), data.resolve("LOCK"));
        assertThat(files.linkTarget(link).orElseThrow().getFileName()).hasToString("LOCK");
        assertThat(files.linkTarget(data)).isEmpty();
    }

    /** What cannot be seen is not what does not exist. */
    @Test
    void shouldNotTreatErrorAsMissingFile() throws IOException {
        assertThat(files.exists(data)).isTrue();
        assertThat(files.exists(directory.resolve("none").resolve("deeper"))).isFalse();
        assertThatThrownBy(() -> files.exists(data.resolve("LOCK").resolve("below a file")))
                .hasMessageContaining("Not a directory");
    }

    /** The way there may complain of files of its own, of which the data directory is none. */
    @Test
    void shouldNotTreatSshErrorAsMissingFile() throws IOException {
        Path ssh = Files.writeString(directory.resolve("ssh"), """
                #!/bin/sh
                case " $* " in *" -O "*) exit 0 ;; esac
                echo "sh: 0: getcwd() failed: No such file or directory" >&2
                exit 1
                """);
        Files.setPosixFilePermissions(ssh, PosixFilePermissions.fromString("rwx------"));
        try (HostConnector hosts =
                new HostConnector(Map.of(HostConnector.SSH_PROGRAM, ssh.toString()), node -> Optional.empty())) {
            FileView there = new HostFileView(hosts.host(new NodeEntry(
                    "node1", "http://node1", Optional.of("host1"), Optional.empty(), Optional.empty(), false)));
            assertThatThrownBy(() -> there.exists(data)).hasMessageContaining("node1: cannot inspect " + data);
        }
    }
}
