package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.DataMove;
import io.raftkv.datadir.MovableDataDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests data moves on a host that may have no agent. Local commands replace SSH. */
final class HostDataMoverTest {
    @TempDir
    private Path directory;

    private Path agentBinary;
    private Path data;
    private DataLocation location;

    @BeforeEach
    void createDataDirectory() throws IOException {
        data = Files.createDirectories(directory.resolve("it's data"));
        Files.writeString(data.resolve("LOCK"), "");
        Files.writeString(data.resolve("old"), "x");
        location = new DataLocation(data, Optional.of(directory.resolve("it's data.backup.1")), "9f2c");
        agentBinary = directory.resolve("bin/raftkv-agent");
        Files.createDirectories(agentBinary.getParent());
    }

    private void installFakeAgent(String script) throws IOException {
        Files.writeString(agentBinary, "#!/bin/sh\n" + script);
        Files.setPosixFilePermissions(agentBinary, PosixFilePermissions.fromString("rwx------"));
    }

    private MovableDataDirectory dataDirectory() {
        LocalCommandRunner localRunner = new LocalCommandRunner("node1");
        CommandRunner runner = (command, output) -> {
            List<String> commandLine =
                    new ArrayList<>(List.of("env", "PATH=" + agentBinary.getParent() + ":" + System.getenv("PATH")));
            commandLine.addAll(command.arguments());
            return localRunner.run(new HostCommand(commandLine, false, command.input(), command.timeout()), output);
        };
        return NodeFileAccess.of(new Host("node1", runner, false)).data(location);
    }

    @Test
    void shouldMoveDataWhenAgentIsNotInstalled() throws IOException {
        installFakeAgent("exit 127");
        dataDirectory().move(DataMove.SET_ASIDE);
        assertThat(location.aside().orElseThrow().resolve("old")).hasContent("x");
        dataDirectory().move(DataMove.PROVIDE);
        Files.createDirectory(data.resolve("raft")); // Simulates new data from an agent, which KEEP must preserve.
        assertThat(dataDirectory().move(DataMove.KEEP)).contains(location.aborted());
        dataDirectory().move(DataMove.PUT_BACK);
        assertThat(data.resolve("old")).hasContent("x");
    }

    @Test
    void shouldReportWhyMoveFailed() throws IOException {
        installFakeAgent("exit 127");
        try (FileChannel agent = FileChannel.open(data.resolve("LOCK"), StandardOpenOption.WRITE)) {
            agent.lock();
            assertThatThrownBy(() -> dataDirectory().move(DataMove.SET_ASIDE))
                    .isInstanceOfSatisfying(CtlException.class, e -> {
                        assertThat(e.exitCode()).isEqualTo(ExitCode.LOCKED);
                        assertThat(e).hasMessage("node1: an agent is using " + data);
                        assertThat(e.remedy())
                                .hasValueSatisfying(remedy -> assertThat(remedy).contains("stop"));
                    });
        }
        assertThat(data.resolve("old")).hasContent("x");
    }

    @Test
    void shouldDelegateToAgentThatSupportsMove() throws IOException {
        installFakeAgent("echo \"$@\" >" + directory + "/called\necho /kept/here\n");
        assertThat(dataDirectory().move(DataMove.KEEP)).contains(Path.of("/kept/here"));
        assertThat(Files.readString(directory.resolve("called")))
                .isEqualTo("--throwaway offline move KEEP 9f2c " + data + " "
                        + location.aside().orElseThrow() + "\n");
    }
}
