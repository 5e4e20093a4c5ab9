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

/** Runs the scripts of {@link HostFileView} in the local shell, and compares the results with Java's file API. */
final class HostFileViewTest {
    @TempDir
    private Path directory;

    private FileView files;
    private Path data;

    @BeforeEach
    void createDataDirectory() throws IOException {
        files = new HostFileView(new HostConnector(Map.of(), node -> Optional.empty())
                .host(NodeEntry.local("node1", "http://localhost:1", directory)));
        data = Files.createDirectory(directory.resolve("it's $(here)\n -data"));
        Files.writeString(data.resolve("LOCK"), "");
    }

    @Test
    void shouldDetectMountPoint() throws IOException {
        for (FileView view : List.of(files, LocalDataMover.FILES)) {
            assertThat(view.isMountPoint(Path.of("/proc"))).isTrue();
            assertThat(view.isMountPoint(data)).isFalse();
        }
    }

    @Test
    void shouldDetectNonEmptyDirectory() throws IOException {
        for (String name : List.of(".hidden", "..odd", "with blank")) {
            Path file = Files.writeString(data.resolve(name), name);
            for (FileView view : List.of(files, LocalDataMover.FILES)) {
                assertThat(view.hasContents(data, Set.of("LOCK"))).as(name).isTrue();
                assertThat(view.hasContents(data, Set.of("LOCK", name)))
                        .as(name)
                        .isFalse();
            }
            Files.delete(file);
        }
    }

    @Test
    void shouldReportUsedAndUsableBytes() throws IOException {
        Files.write(data.resolve("log"), new byte[1 << 20]);
        for (FileView view : List.of(files, LocalDataMover.FILES)) {
            assertThat(view.usedBytes(data)).isBetween(1L << 20, 2L << 20);
            assertThat(view.usedBytes(directory.resolve("none"))).isZero();
            assertThat(view.usableBytes(directory.resolve("none/deeper"))).isPositive();
        }
    }

    @Test
    void shouldResolveSymlinkTarget() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), data.resolve("LOCK"));
        assertThat(files.linkTarget(link).orElseThrow().getFileName()).hasToString("LOCK");
        assertThat(files.linkTarget(data)).isEmpty();
    }

    /** A file that cannot be inspected must not be reported as missing. */
    @Test
    void shouldNotTreatErrorAsMissingFile() throws IOException {
        assertThat(files.exists(data)).isTrue();
        assertThat(files.exists(directory.resolve("none").resolve("deeper"))).isFalse();
        assertThatThrownBy(() -> files.exists(data.resolve("LOCK").resolve("below a file")))
                .hasMessageContaining("Not a directory");
    }

    /** SSH or the login shell can report "No such file or directory" for files other than the data directory. */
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
            FileView remoteFiles = new HostFileView(hosts.host(new NodeEntry(
                    "node1", "http://node1", Optional.of("host1"), Optional.empty(), Optional.empty(), false)));
            assertThatThrownBy(() -> remoteFiles.exists(data)).hasMessageContaining("node1: cannot inspect " + data);
        }
    }
}
