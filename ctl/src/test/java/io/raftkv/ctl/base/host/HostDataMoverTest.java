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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data moved on a host whose agent does not know how, over an ssh that is a shell of this machine. */
final class HostDataMoverTest {
    @TempDir
    private Path directory;

    private Path program;
    private Path data;
    private DataLocation place;

    @BeforeEach
    void makeData() throws IOException {
        data = Files.createDirectories(directory.resolve("it's data"));
        Files.writeString(data.resolve("LOCK"), "");
        Files.writeString(data.resolve("old"), "x");
        place = new DataLocation(data, Optional.of(directory.resolve("it's data.backup.1")), "9f2c");
        program = directory.resolve("bin/raftkv-agent");
        Files.createDirectories(program.getParent());
    }

    private void agent(String script) throws IOException {
        Files.writeString(program, "#!/bin/sh\n" + script);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    private MovableDataDirectory moved() {
        LocalCommandRunner here = new LocalCommandRunner("node1");
        CommandRunner runner = (command, output) -> {
            List<String> words =
                    new ArrayList<>(List.of("env", "PATH=" + program.getParent() + ":" + System.getenv("PATH")));
            words.addAll(command.arguments());
            return here.run(new HostCommand(words, false, command.input(), command.timeout()), output);
        };
        return NodeFileAccess.of(new Host("node1", runner, false)).data(place);
    }

    /** As version 1.1 says it, and as a shell says that there is none. */
    @ParameterizedTest
    @ValueSource(strings = {"echo \"raftkv-agent: Unmatched arguments (see --help)\" >&2; exit 2", "exit 127"})
    void shouldMoveDataWhenAgentLacksMoveCommand(String script) throws IOException {
        agent(script);
        moved().move(DataMove.SET_ASIDE);
        assertThat(place.aside().orElseThrow().resolve("old")).hasContent("x");
        moved().move(DataMove.PROVIDE);
        Files.createDirectory(data.resolve("raft"));
        assertThat(moved().move(DataMove.KEEP)).contains(place.aborted());
        moved().move(DataMove.PUT_BACK);
        assertThat(data.resolve("old")).hasContent("x");
    }

    @Test
    void shouldReportWhyMoveFailed() throws IOException {
        agent("exit 127");
        try (FileChannel agent = FileChannel.open(data.resolve("LOCK"), StandardOpenOption.WRITE)) {
            agent.lock();
            assertThatThrownBy(() -> moved().move(DataMove.SET_ASIDE)).isInstanceOfSatisfying(CtlException.class, e -> {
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
        agent("echo \"$@\" >" + directory + "/called\necho /kept/here\n");
        assertThat(moved().move(DataMove.KEEP)).contains(Path.of("/kept/here"));
        assertThat(Files.readString(directory.resolve("called")))
                .isEqualTo("--throwaway offline move KEEP 9f2c " + data + " "
                        + place.aside().orElseThrow() + "\n");
    }
}
