package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the installer script with its paths moved to a temporary directory, and without package managers. */
final class HostAgentInstallerTest {
    private static final String CHECKSUM = "0123456789abcdef";
    private static final String DISK_FULL = "echo 'write error: No space left on device' >&2; exit 1";

    @TempDir
    private Path root;

    private Path binary;

    @BeforeEach
    void fakeHost() throws IOException {
        binary = root.resolve("usr/local/bin/kvstore");
        writeScript("bin/systemctl", "");
        writeScript("bin/sync", "");
        writeScript("bin/dpkg-query", "exit 1");
        writeScript("bin/rpm", "exit 1");
        Files.createDirectories(root.resolve("usr/bin"));
    }

    @Test
    void shouldReplaceSingleFileBinary() throws IOException {
        writeScript("usr/local/bin/kvstore", "old");

        install("file");

        assertThat(binary).hasContent("new").isExecutable();
    }

    @Test
    void shouldKeepSingleFileBinaryWhenCopyFails() throws IOException {
        writeScript("usr/local/bin/kvstore", "old");
        writeScript("bin/install", "for target; do :; done; printf n >\"$target\"; " + DISK_FULL);

        assertThatThrownBy(() -> install("file")).hasMessageContaining("a disk on the host is full");
        assertThat(binary).content().endsWith("old");
    }

    @Test
    void shouldFailWhenTreeIsExtractedPartly() throws IOException {
        writeScript("bin/tar", "mkdir -p '" + root + "/usr/lib/raftkv-agent'; " + DISK_FULL);

        assertThatThrownBy(() -> install("tree")).hasMessageContaining("a disk on the host is full");
    }

    private void writeScript(String path, String script) throws IOException {
        Path file = root.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private void install(String kind) throws IOException {
        Path staged = Files.createDirectories(root.resolve("var/lib/raftkvctl/" + CHECKSUM));
        Files.writeString(staged.resolve("kind"), kind);
        Files.writeString(staged.resolve("package"), "new");
        CommandRunner runner = (command, output) -> {
            List<String> words = new ArrayList<>(List.of("env", "PATH=" + root + "/bin:" + System.getenv("PATH")));
            command.arguments().forEach(word -> words.add(word.replaceAll("/(usr|var)/", root + "$0")));
            return new LocalCommandRunner("node1")
                    .run(new HostCommand(words, false, command.input(), command.timeout()), output);
        };
        new HostAgentInstaller(new Host("node1", runner, false), "raftkv").install(CHECKSUM, Duration.ofMinutes(1));
    }
}
