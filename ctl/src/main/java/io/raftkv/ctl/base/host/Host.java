package io.raftkv.ctl.base.host;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Runs commands and accesses files on a node's host. All methods return in bounded time and report failures as a
 * {@link HostException} with a reason and a remedy. Thread-safe.
 */
public final class Host {
    /** The name used instead of a node ID when no node is involved. */
    public static final String THIS_MACHINE = "this machine";

    private static final int LINE_BYTES_MAX = 64 << 10;
    private static final int OUTPUT_BYTES_MAX = 1 << 20;

    private final String node;
    private final CommandRunner runner;
    private final boolean sudo;

    /** @param sudo whether privileged commands run as root, using sudo unless the user is root */
    public Host(String node, CommandRunner runner, boolean sudo) {
        this.node = node;
        this.runner = runner;
        this.sudo = sudo;
    }

    /**
     * Returns the local machine, with the current user's privileges.
     *
     * @param name the name used in messages
     */
    public static Host local(String name) {
        return new Host(name, new LocalCommandRunner(name), false);
    }

    /** Returns the ID of the node on this host, for use in messages. */
    public String node() {
        return node;
    }

    /** Returns whether privileged commands run as root. */
    public boolean usesSudo() {
        return sudo;
    }

    /** Creates a command that runs with the privileges configured in the inventory. */
    public HostCommand privileged(String... arguments) {
        return HostCommand.of(arguments).asRoot(sudo);
    }

    /** Runs a program to completion. A nonzero exit status is returned as a result. Output is limited to 1 MiB. */
    public CommandOutcome run(HostCommand command) {
        return run(command, OUTPUT_BYTES_MAX);
    }

    private CommandOutcome run(HostCommand command, int outputBytesMax) {
        BoundedOutputStream output = new BoundedOutputStream(outputBytesMax);
        CommandExit exit = execute(command, output);
        if (output.isOverflow()) {
            throw new HostException(
                    HostProblem.HOST_COMMAND_FAILED,
                    node + ": more than " + HumanSize.format(outputBytesMax) + " of output from " + command.describe(),
                    null);
        }
        return new CommandOutcome(exit.exitStatus(), output.bytes(), exit.errors());
    }

    /** Measures the host's clock offset relative to this machine. */
    public ClockOffset clock() {
        long before = System.currentTimeMillis();
        long hostMillis =
                Long.parseLong(require(HostCommand.of("date", "+%s%3N")).text().strip());
        long after = System.currentTimeMillis();
        return new ClockOffset(hostMillis - (before + after) / 2, (after - before + 1) / 2);
    }

    /** Runs a program and passes each output line to the consumer as it arrives. */
    public CommandOutcome stream(HostCommand command, Consumer<String> lines) {
        return stream(command, LINE_BYTES_MAX, lines);
    }

    /** @param lineBytesMax the length at which a line is broken */
    CommandOutcome stream(HostCommand command, int lineBytesMax, Consumer<String> lines) {
        LineOutput output = new LineOutput(lineBytesMax, lines);
        CommandOutcome outcome = pipe(command, output);
        output.close();
        return outcome;
    }

    /** Runs a program and copies its raw output to the stream, with no size limit. */
    public CommandOutcome pipe(HostCommand command, OutputStream output) {
        CommandExit exit = execute(command, output);
        return new CommandOutcome(exit.exitStatus(), new byte[0], exit.errors());
    }

    /** Streams output like {@link #stream}, but redacts it and requires the program to succeed. */
    public void read(HostCommand command, Consumer<String> lines) {
        CommandOutcome outcome = stream(command, line -> lines.accept(HostOutputRedactor.of(line)));
        if (!outcome.isSuccess()) {
            throw failed(command, outcome);
        }
    }

    private CommandExit execute(HostCommand command, OutputStream output) {
        CommandExit exit = runner.run(command, output);
        HostFailureClassifier.of(node, command, exit).ifPresent(problem -> {
            throw problem;
        });
        return exit;
    }

    /** Runs a program that must succeed. */
    public CommandOutcome require(HostCommand command) {
        CommandOutcome outcome = run(command);
        if (!outcome.isSuccess()) {
            throw failed(command, outcome);
        }
        return outcome;
    }

    private HostException failed(HostCommand command, CommandOutcome outcome) {
        return new HostException(
                HostProblem.HOST_COMMAND_FAILED,
                node + ": " + command.describe() + " exited with code " + outcome.exitStatus() + ": "
                        + HostFailureClassifier.lastLine(outcome.errors()),
                null);
    }

    /** Copies a file to the host atomically and fsyncs it. An existing file is unchanged until the copy completes. */
    public void copy(Path file, HostFileSpec target, Duration timeout) throws IOException {
        copy(CopySource.of(file), file.toString(), target, timeout);
    }

    /** @param name the source's name, for use in messages */
    public void copy(CopySource source, String name, HostFileSpec target, Duration timeout) throws IOException {
        HostCommand command = AtomicFileCopy.command(source, target, sudo, timeout);
        CommandOutcome outcome = run(command);
        if (outcome.exitStatus() == AtomicFileCopy.INCOMPLETE_STATUS) {
            throw new HostException(
                    HostProblem.COPY_INCOMPLETE,
                    node + ": " + name + " was not copied completely; " + target.path() + " is unchanged",
                    "it may have changed while it was copied: try again");
        }
        if (!outcome.isSuccess()) {
            throw fileFailure(command, target.path(), outcome);
        }
    }

    /** Reads a file's raw bytes. The caller is responsible for redaction. */
    public byte[] read(String path, int bytesMax) {
        HostCommand command = privileged("cat", "--", path);
        CommandOutcome outcome = run(command, bytesMax);
        if (!outcome.isSuccess()) {
            throw fileFailure(command, path, outcome);
        }
        return outcome.output();
    }

    private CtlException fileFailure(HostCommand command, String path, CommandOutcome outcome) {
        if (outcome.errors().contains("No such file or directory")) {
            return new HostException(
                    HostProblem.HOST_FILE_NOT_FOUND, node + ": there is no " + path + " on the host", null);
        }
        if (outcome.errors().contains("Permission denied")) {
            return new HostException(
                    HostProblem.HOST_ACCESS_DENIED,
                    node + ": this user may not read " + path + " on the host",
                    sudo ? null : "set sudo=true for the node in the inventory: raftkvctl context set --help");
        }
        return failed(command, outcome);
    }

    /** Splits a stream into lines, breaking any line that exceeds the length limit. Not thread-safe. */
    static final class LineOutput extends OutputStream {
        private final int lineBytesMax;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private final Consumer<String> lines;

        LineOutput(int lineBytesMax, Consumer<String> lines) {
            this.lineBytesMax = lineBytesMax;
            this.lines = lines;
        }

        @Override
        public void write(int single) {
            if (single == '\n') {
                emit();
                return;
            }
            line.write(single);
            if (line.size() == lineBytesMax) {
                emit();
            }
        }

        /** Emits the final unterminated line. */
        @Override
        public void close() {
            if (line.size() > 0) {
                emit();
            }
        }

        private void emit() {
            String text = line.toString(StandardCharsets.UTF_8);
            line.reset();
            lines.accept(text);
        }
    }
}
