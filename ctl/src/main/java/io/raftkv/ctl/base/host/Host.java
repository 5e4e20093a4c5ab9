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
 * The machine of one node, for what only it can do. Every method throws {@link HostException} with the reason and the
 * remedy, and returns in bounded time. Safe for many threads.
 */
public final class Host {
    /** In place of a node's id, where no node is meant. */
    public static final String THIS_MACHINE = "this machine";

    private static final int OUTPUT_BYTES_MAX = 1 << 20;

    private final String node;
    private final CommandRunner runner;
    private final boolean sudo;

    /** @param sudo whether what needs it is done as root, through sudo unless the user is root */
    public Host(String node, CommandRunner runner, boolean sudo) {
        this.node = node;
        this.runner = runner;
        this.sudo = sudo;
    }

    /**
     * Where this program runs, with the rights of this user.
     *
     * @param name for messages
     */
    public static Host local(String name) {
        return new Host(name, new LocalCommandRunner(name), false);
    }

    /** The id of the node that lives on it, for messages. */
    public String node() {
        return node;
    }

    /** Whether what needs it is done as root there. */
    public boolean usesSudo() {
        return sudo;
    }

    /** A program that needs the rights that the inventory gives there. */
    public HostCommand privileged(String... arguments) {
        return HostCommand.of(arguments).asRoot(sudo);
    }

    /**
     * Runs a program to its end; an exit status other than zero is an answer. Of its output at most 1 MiB is allowed.
     */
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

    /** Its clock against that of this machine. */
    public ClockOffset clock() {
        long before = System.currentTimeMillis();
        long hostMillis =
                Long.parseLong(require(HostCommand.of("date", "+%s%3N")).text().strip());
        long after = System.currentTimeMillis();
        return new ClockOffset(hostMillis - (before + after) / 2, (after - before + 1) / 2);
    }

    /** Runs a program and hands on each line of its output as it comes. */
    public CommandOutcome stream(HostCommand command, Consumer<String> lines) {
        LineOutput output = new LineOutput(lines);
        CommandOutcome outcome = pipe(command, output);
        output.close();
        return outcome;
    }

    /** Runs a program and hands on its output as it is, however much it is. */
    public CommandOutcome pipe(HostCommand command, OutputStream output) {
        CommandExit exit = execute(command, output);
        return new CommandOutcome(exit.exitStatus(), new byte[0], exit.errors());
    }

    /** As {@link #stream}, redacted for a person, of a program that must succeed. */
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

    /** Puts a file there, whole or not at all, forced to its disk; what was there before stays until then. */
    public void copy(Path file, HostFile target, Duration timeout) throws IOException {
        copy(CopySource.of(file), file.toString(), target, timeout);
    }

    /** @param name of what is copied, for messages */
    public void copy(CopySource source, String name, HostFile target, Duration timeout) throws IOException {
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

    /** The bytes of a file there, as they are: what is shown of them is the caller's business. */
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
                    sudo ? null : "set sudo=true for the node in the inventory: raftkvctl context add --help");
        }
        return failed(command, outcome);
    }

    /** Cuts a stream into lines; a line longer than the bound is cut there. Used by one thread. */
    static final class LineOutput extends OutputStream {
        private static final int LINE_BYTES_MAX = 64 << 10;

        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private final Consumer<String> lines;

        LineOutput(Consumer<String> lines) {
            this.lines = lines;
        }

        @Override
        public void write(int single) {
            if (single == '\n') {
                emit();
                return;
            }
            line.write(single);
            if (line.size() == LINE_BYTES_MAX) {
                emit();
            }
        }

        /** Hands on what has no line end. */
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
