package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The operator's shell on the lab host {@code ops}. Commands and their output are appended to a transcript. */
final class Workstation {
    static final String HOST = "ops";

    static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Lab lab;
    private final Path transcript;
    private final List<CommandResult> results;
    private final Optional<Colleague> second;

    /** Blocks until a running command is to be killed, or has exited. */
    @FunctionalInterface
    interface KillPoint {
        void await(Process command) throws Exception;
    }

    Workstation(Lab lab, Path transcript) {
        this(lab, transcript, new ArrayList<>(), Optional.empty());
    }

    private Workstation(Lab lab, Path transcript, List<CommandResult> results, Optional<Colleague> second) {
        this.lab = lab;
        this.transcript = transcript;
        this.results = results;
        this.second = second;
    }

    /** Returns a shell with a new home directory, which has copies of the given files. */
    Workstation createSecond(Colleague colleague, String files) throws Exception {
        require("rm -rf /home/second && mkdir /home/second && cp -a .ssh " + files + " /home/second");
        return new Workstation(lab, transcript, results, Optional.of(colleague));
    }

    CommandResult run(String command) throws Exception {
        return runUntil(command, Workstation::awaitExit);
    }

    static void awaitExit(Process process) throws InterruptedException {
        assertThat(process.waitFor(COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("the transcript's last command exits within %s", COMMAND_TIMEOUT)
                .isTrue();
    }

    /** Runs a command, and answers its confirmation prompt. */
    CommandResult runConfirmed(String command) throws Exception {
        // Planning can take many seconds, so an ordinary prompt is answered in advance.
        boolean prompts =
                !command.contains("--yes") && query(command + " --help").contains("-y, --yes");
        CommandResult result = run(command + (prompts ? " --yes" : ""));
        Optional<String> name = result.find("try: (--confirm \\S+)");
        return result.is(ExitCode.CONFIRMATION_NEEDED) && name.isPresent() ? run(command + " " + name.get()) : result;
    }

    CommandResult require(String command) throws Exception {
        CommandResult result = run(command);
        if (!result.succeeded()) {
            throw new AssertionError(result);
        }
        return result;
    }

    CommandResult runUntil(String command, KillPoint killPoint) throws Exception {
        note((second.isPresent() ? "ops2$ " : "$ ") + command);
        Path output = file("/root/output");
        Files.deleteIfExists(output);
        Process process = lab.start(output, shell(command));
        process.getOutputStream().close();
        try {
            killPoint.await(process);
        } finally {
            Lab.kill(process);
            note("exit " + process.waitFor() + "\n" + Files.readString(output));
        }
        CommandResult result = new CommandResult(command, process.exitValue(), Files.readString(output));
        assertThat(result.output()).as("the output of '%s'", command).doesNotContain("\tat ");
        results.add(result);
        return result;
    }

    /** Returns a read-only command's stdout, without recording it. */
    String query(String command) throws Exception {
        return lab.run(shell(command + " 2>/dev/null </dev/null")).output();
    }

    private String[] shell(String command) {
        return second.isPresent()
                ? new String[] {
                    "exec",
                    HOST,
                    "unshare",
                    "--mount",
                    "--uts",
                    "bash",
                    "second-workstation",
                    second.get().name(),
                    command
                }
                : new String[] {"exec", HOST, "bash", "-c", command};
    }

    JsonNode queryJson(String command) throws Exception {
        return JSON.readTree(query(command + " -o json"));
    }

    CommandResult lastResult() {
        return results.get(results.size() - 1);
    }

    /** Returns the results since the previous call. */
    List<CommandResult> drainResults() {
        List<CommandResult> drained = List.copyOf(results);
        results.clear();
        return drained;
    }

    /** Copies a local program to the workstation's PATH. */
    void install(Path program) throws IOException {
        Files.copy(program, file("/usr/local/bin/" + program.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
    }

    Path file(String absolutePath) {
        return lab.file(HOST, absolutePath);
    }

    /** Returns the complete lines of a file to which a process may be appending. */
    List<String> lines(String absolutePath) throws IOException {
        String text = Files.readString(file(absolutePath));
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    void note(String text) throws IOException {
        Files.writeString(
                transcript,
                Instant.ofEpochMilli(System.currentTimeMillis()) + " " + text.strip() + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
