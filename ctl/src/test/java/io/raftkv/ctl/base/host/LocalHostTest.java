package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.testing.Await;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how commands are run and files are copied for a node on this machine, without SSH. */
final class LocalHostTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private HostConnector hosts;
    private Host host;

    @BeforeEach
    void open() {
        hosts = new HostConnector(Map.of(), node -> Optional.empty());
        host = hosts.host(NodeEntry.local("here", "http://localhost:1", directory));
    }

    @AfterEach
    void close() {
        hosts.close();
    }

    /** Otherwise, a command for a remote node would stop, start or inspect the agent on this machine. */
    @Test
    void shouldNotTreatRemoteNodeAsLocal() {
        for (String here : List.of("http://127.0.0.1:1", "https://[::1]:1", "localhost:1", "localhost")) {
            assertThat(NodeEntry.local("here", here, directory).isLocal())
                    .as(here)
                    .isTrue();
        }
        Host elsewhere = hosts.host(NodeEntry.local("node2", "http://198.51.100.7:8080", directory));

        assertThatThrownBy(() -> elsewhere.run(HostCommand.of("true")))
                .isInstanceOfSatisfying(
                        HostException.class,
                        failure -> assertThat(failure.problem()).isEqualTo(HostProblem.HOST_UNREACHABLE))
                .hasMessage("node2: the context has no SSH host for this node, and http://198.51.100.7:8080 is not a"
                        + " local address");
    }

    @Test
    void shouldKillTimedOutProcessAndItsChildren() throws Exception {
        Path pids = directory.resolve("pids");
        HostCommand command = HostCommand.of(
                        "sh", "-c", "sleep 600 & echo $! $$ >\"$1\"; wait", "wait for children", pids.toString())
                .withTimeout(Duration.ofSeconds(2));

        assertThatThrownBy(() -> host.run(command)).isInstanceOfSatisfying(HostException.class, failure -> {
            assertThat(failure.problem()).isEqualTo(HostProblem.HOST_TIMEOUT);
            assertThat(failure.exitCode().value()).isEqualTo(8);
            assertThat(failure).hasMessageStartingWith("here: timed out after 2.0s: wait for children");
        });

        for (String pid : Files.readString(pids).strip().split(" ")) {
            Path commandLine = Path.of("/proc", pid, "cmdline"); // It is empty for a zombie process.
            Await.that(
                    "process " + pid + " to end",
                    TIMEOUT,
                    () -> !Files.exists(commandLine)
                            || Files.readString(commandLine).isEmpty());
        }
    }

    @Test
    void shouldNotWaitForChildThatHoldsOutputOpen() {
        long start = System.nanoTime();

        CommandOutcome outcome = host.run(
                HostCommand.of("sh", "-c", "echo done; sleep 30 >&2 & exit 0").withTimeout(TIMEOUT));

        assertThat(outcome.text()).isEqualTo("done\n");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(15));
    }

    @Test
    void shouldStreamLinesAndStopWhenConsumerFails() {
        List<String> lines = new ArrayList<>();

        assertThatThrownBy(() -> host.stream(HostCommand.of("yes").withTimeout(HostCommand.NO_LIMIT), line -> {
                    lines.add(line);
                    if (lines.size() == 3) {
                        throw new UncheckedIOException(new java.io.IOException("reader gone"));
                    }
                }))
                .hasMessageContaining("reader gone");
        assertThat(lines).containsExactly("y", "y", "y");
    }

    @Test
    void shouldUploadFileWithMode() throws Exception {
        Path source = Files.writeString(directory.resolve("source"), "new");
        Path target = Files.writeString(directory.resolve("it's $(here)\n -x"), "old");

        host.copy(source, HostFileSpec.of(target.toString(), "0640"), TIMEOUT);

        assertThat(target).hasContent("new");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
                .isEqualTo("rw-r-----");
        assertThat(host.read(target.toString(), 10)).isEqualTo("new".getBytes());
        assertThat(Files.list(directory)).as("no temporary file remains").hasSize(2);
    }

    @Test
    void shouldKeepOldFileWhenUploadIsIncomplete() throws Exception {
        Path source = Files.writeString(directory.resolve("source"), "all of it");
        Path target = Files.writeString(directory.resolve("target"), "old");
        HostCommand whole = AtomicFileCopy.command(
                CopySource.of(source), HostFileSpec.of(target.toString(), "0600"), false, TIMEOUT);

        CommandOutcome outcome = host.run(whole.withInput(in -> in.write("all of".getBytes(StandardCharsets.UTF_8))));

        assertThat(outcome.exitStatus()).isEqualTo(AtomicFileCopy.INCOMPLETE_STATUS);
        assertThat(target).hasContent("old");
        assertThat(Files.list(directory)).as("no temporary file remains").hasSize(2);
    }

    /** A test restore starts the agent in this way, and a non-ASCII key must not make a good backup fail. */
    @Test
    void shouldRunCommandsInUtf8WithEnglishMessages() {
        CommandOutcome letters = host.run(HostCommand.of("sh", "-c", "printf '\\303\\274' | wc -m"));
        CommandOutcome language = host.run(HostCommand.of("sh", "-c", "echo \"$LC_ALL $LANGUAGE\""));

        assertThat(letters.text().strip()).isEqualTo("1");
        assertThat(language.text()).as("the user's language is not inherited").isEqualTo("C.UTF-8 C\n");
    }

    @Test
    void shouldClassifyMissingResourceErrors() {
        assertThatThrownBy(() -> host.read(directory.resolve("none").toString(), 10))
                .isInstanceOfSatisfying(
                        HostException.class,
                        failure -> assertThat(failure.problem()).isEqualTo(HostProblem.HOST_FILE_NOT_FOUND));
        assertThatThrownBy(() -> host.run(HostCommand.of("no-such-program")))
                .isInstanceOfSatisfying(
                        HostException.class,
                        failure -> assertThat(failure.problem()).isEqualTo(HostProblem.COMMAND_NOT_FOUND));
        assertThatThrownBy(() -> host.run(HostCommand.of("cp", "/proc/version", "/dev/full")))
                .isInstanceOfSatisfying(
                        HostException.class,
                        failure -> assertThat(failure.problem()).isEqualTo(HostProblem.HOST_DISK_FULL));
    }

    @Test
    void shouldPassOnlyExplicitInputToStdin() {
        CommandOutcome outcome = host.run(HostCommand.of("cat")
                .withInput(in -> in.write("given".getBytes(StandardCharsets.UTF_8)))
                .withTimeout(TIMEOUT));

        assertThat(outcome.text()).isEqualTo("given");
        assertThat(host.run(HostCommand.of("cat").withTimeout(TIMEOUT)).output())
                .isEmpty();
    }
}
