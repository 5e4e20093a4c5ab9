package io.raftkv.ctl.base.host;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.util.ShellCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs commands on a remote machine through the system's {@code ssh}, so the user's configuration, agent, certificates
 * and jump hosts apply. Regardless of that configuration, prompts and forwarding are disabled and unknown host keys are
 * rejected.
 *
 * @param node the name used in messages
 * @param host the name, {@code user@name} or {@code ssh://} address from the inventory
 * @param configuration an optional SSH configuration file that replaces the user and system files
 * @param identity if present, the only key to offer
 */
record SshCommandRunner(
        String node, String host, Optional<Path> configuration, Optional<Path> identity, SshConnectionPool connections)
        implements CommandRunner {
    private static final Pattern IPV6_URL = Pattern.compile("ssh://([^/]+@)?\\[([^\\]/]+)](?::(\\d+))?/?");

    private static final int CONNECT_SECONDS_MAX = 10;
    /** The keepalive interval. The connection is dropped after three missed keepalives. */
    private static final int ALIVE_SECONDS = 5;

    private static final int CONTROL_PERSIST_SECONDS = 60;
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    @Override
    public CommandExit run(HostCommand command, OutputStream output) {
        LoginOutputFilter commandOutput = new LoginOutputFilter(output);
        Optional<CommandExit> termination;
        try {
            termination = ChildProcess.run(arguments(command), command.input(), commandOutput, command.timeout());
        } catch (IOException e) {
            throw startFailure(e);
        }
        if (termination.isEmpty()) {
            throw new HostException(
                    HostProblem.HOST_TIMEOUT,
                    node + ": timed out after " + HumanDuration.format(command.timeout()) + ": " + command.describe()
                            + "; the command may still be running on " + host,
                    "check what it did before you retry");
        }
        int exitStatus = termination.get().exitStatus();
        String errors = LoginOutputFilter.errors(termination.get().errors());
        if (exitStatus == SshFailureClassifier.EXIT_STATUS && !isConnected()) {
            throw failure(errors);
        }
        if (commandOutput.hasStarted()) {
            return new CommandExit(exitStatus, errors);
        }
        if (exitStatus == 0) {
            throw new HostException(
                    HostProblem.HOST_COMMAND_FAILED,
                    node + ": the login shell on " + host + " exited before it ran " + command.describe(),
                    "look for an exit command in the shell's startup files, such as ~/.bashrc");
        }
        // The command's shell never started, so report the login shell's output from either stream.
        return new CommandExit(exitStatus, errors.isBlank() ? commandOutput.precedingText() : errors);
    }

    HostException startFailure(IOException e) {
        return new HostException(
                HostProblem.COMMAND_NOT_FOUND,
                "cannot start " + connections.program() + " on this machine: " + e.getMessage(),
                "install the OpenSSH client; if Java was updated while this command ran, start the command again",
                e);
    }

    /** @param errors the standard error of ssh */
    HostException failure(String errors) {
        List<String> arguments = new ArrayList<>();
        configuration.ifPresent(file -> arguments.addAll(List.of("-F", file.toString())));
        identity.ifPresent(file -> arguments.addAll(List.of("-i", file.toString())));
        arguments.add(host);
        return SshFailureClassifier.of(node, host, ShellCommand.line(arguments), errors);
    }

    /**
     * Returns whether the shared connection is alive, in which case exit status 255 came from the program and not from
     * ssh.
     */
    private boolean isConnected() {
        List<String> arguments = baseArguments();
        arguments.addAll(List.of("-o", controlPath(), "-O", "check"));
        arguments.addAll(destination());
        try {
            return ChildProcess.run(arguments, CommandInput.EMPTY, OutputStream.nullOutputStream(), CHECK_TIMEOUT)
                    .filter(termination -> termination.exitStatus() == 0)
                    .isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    private String controlPath() {
        return "ControlPath=" + connections.controlPath();
    }

    private List<String> baseArguments() {
        List<String> arguments = new ArrayList<>(List.of(connections.program(), "-T"));
        configuration.ifPresent(file -> arguments.addAll(List.of("-F", file.toString())));
        return arguments;
    }

    List<String> arguments(HostCommand command) {
        List<String> arguments = argumentsWithOptions();
        arguments.addAll(destination());
        arguments.add(ShellCommand.line(ShellWrapper.wrap(command, LoginOutputFilter.PRINT_MARKER)));
        return arguments;
    }

    /** Returns the command line that connects standard input and output to an SSH subsystem, such as {@code sftp}. */
    List<String> subsystem(String name) {
        List<String> arguments = argumentsWithOptions();
        arguments.add("-s");
        arguments.addAll(destination());
        arguments.add(name);
        return arguments;
    }

    /** Returns the destination arguments. An IPv6 URL is split into its parts, because ssh rejects it. */
    private List<String> destination() {
        Matcher url = IPV6_URL.matcher(host);
        if (!url.matches()) {
            return List.of("--", host);
        }
        String user = url.group(1) == null ? "" : url.group(1).replace("%40", "@");
        String name = user + url.group(2);
        return url.group(3) == null ? List.of("--", name) : List.of("-p", url.group(3), "--", name);
    }

    private List<String> argumentsWithOptions() {
        List<String> arguments = baseArguments();
        identity.ifPresent(file -> arguments.addAll(List.of("-i", file.toString(), "-o", "IdentitiesOnly=yes")));
        for (String option : List.of(
                "BatchMode=yes",
                "StrictHostKeyChecking=yes",
                "ConnectTimeout=" + CONNECT_SECONDS_MAX,
                "ServerAliveInterval=" + ALIVE_SECONDS,
                "ServerAliveCountMax=3",
                "ControlMaster=auto",
                controlPath(),
                "ControlPersist=" + CONTROL_PERSIST_SECONDS,
                "LogLevel=INFO", // at lower levels, ssh omits failure reasons
                "ClearAllForwardings=yes",
                "ForwardAgent=no",
                "ForwardX11=no",
                "PermitLocalCommand=no",
                "RemoteCommand=none")) {
            arguments.addAll(List.of("-o", option));
        }
        return arguments;
    }

    /**
     * Strips login output, such as {@code ~/.bashrc} output and banners on standard error, from a remote program's
     * output. A marker on both streams separates the two.
     */
    static final class LoginOutputFilter extends OutputStream {
        private static final String MARKER = "\002raftkvctl\003";
        /**
         * Shell code that prints the marker. The escapes keep the marker out of the command text, which a login shell
         * may echo ({@code set -x}). Standard error is redacted before it is parsed, and the semicolon prevents the
         * marker from being redacted as the secret after a trailing {@code Password:}.
         */
        static final String PRINT_MARKER = "printf \"\\002raftkvctl\\003\"; printf \";\\002raftkvctl\\003\" >&2; ";

        private static final int PRECEDING_BYTES_MAX = 4 << 10;

        private final OutputStream commandOutput;
        private final BoundedOutputStream preceding = new BoundedOutputStream(PRECEDING_BYTES_MAX);
        private int matched;
        private volatile boolean started;

        LoginOutputFilter(OutputStream commandOutput) {
            this.commandOutput = commandOutput;
        }

        @Override
        public void write(int single) throws IOException {
            write(new byte[] {(byte) single}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int next = offset;
            while (!started && next < offset + length) {
                char read = (char) bytes[next++];
                preceding.write(read);
                // The marker's first character occurs only once in it, so a partial match never hides a later match.
                matched = read == MARKER.charAt(matched) ? matched + 1 : read == MARKER.charAt(0) ? 1 : 0;
                started = matched == MARKER.length();
            }
            if (next < offset + length) {
                commandOutput.write(bytes, next, offset + length - next);
            }
        }

        /** Returns whether the host started the program. */
        boolean hasStarted() {
            return started;
        }

        String precedingText() {
            return preceding.redactedText();
        }

        /**
         * Returns the error output after the marker. If the program never started, returns all of it, because it
         * contains the reason.
         */
        static String errors(String text) {
            int mark = text.indexOf(MARKER);
            return mark < 0 ? text : text.substring(mark + MARKER.length()).strip();
        }
    }

    /**
     * Classifies an {@code ssh} exit status of 255 by its English error message (OpenSSH 7.6 to 9.9). Unknown messages
     * are passed through.
     */
    static final class SshFailureClassifier {
        /** The exit status for an error in ssh itself (ssh(1), EXIT STATUS). A remote program may also return it. */
        static final int EXIT_STATUS = 255;

        private record ErrorPattern(Pattern pattern, HostProblem problem) {
            static ErrorPattern of(String expression, HostProblem problem) {
                return new ErrorPattern(Pattern.compile(expression), problem);
            }
        }

        /** Order matters, because ssh also prints the unknown-key message for a changed key. */
        private static final List<ErrorPattern> ERROR_PATTERNS = List.of(
                ErrorPattern.of("REMOTE HOST IDENTIFICATION HAS CHANGED", HostProblem.HOST_KEY_CHANGED),
                ErrorPattern.of("Host key verification failed|host key is known for", HostProblem.HOST_KEY_UNKNOWN),
                ErrorPattern.of(
                        "Permission denied \\(|Too many authentication failures", HostProblem.HOST_ACCESS_DENIED),
                ErrorPattern.of("Could not resolve hostname", HostProblem.HOST_UNREACHABLE),
                ErrorPattern.of("ssh: connect to host .* port ", HostProblem.HOST_UNREACHABLE),
                ErrorPattern.of("kex_exchange_identification|banner exchange", HostProblem.HOST_UNREACHABLE),
                ErrorPattern.of("Timeout, server .* not responding", HostProblem.HOST_UNREACHABLE),
                ErrorPattern.of("Connection (to .* )?(closed|reset|timed out|refused)", HostProblem.HOST_UNREACHABLE),
                ErrorPattern.of("send disconnect: |Broken pipe|No route to host", HostProblem.HOST_UNREACHABLE));

        private SshFailureClassifier() {}

        /**
         * @param node the name used in the message
         * @param host the destination that was passed to ssh
         * @param sshArguments the {@code ssh} arguments for connecting manually
         * @param errors the standard error of ssh
         */
        static HostException of(String node, String host, String sshArguments, String errors) {
            HostProblem problem = ERROR_PATTERNS.stream()
                    .filter(errorPattern ->
                            errorPattern.pattern().matcher(errors).find())
                    .map(ErrorPattern::problem)
                    .findFirst()
                    .orElse(errors.isBlank() ? HostProblem.HOST_UNREACHABLE : HostProblem.HOST_COMMAND_FAILED);
            String reason = reason(problem, errors);
            return new HostException(
                    problem, node + ": " + describe(problem, host) + reason, remedy(problem, host, sshArguments));
        }

        private static String describe(HostProblem problem, String host) {
            return switch (problem) {
                case HOST_KEY_CHANGED -> "the host key of " + host + " has changed";
                case HOST_KEY_UNKNOWN -> "the host key of " + host + " is not known on this machine";
                case HOST_ACCESS_DENIED -> "SSH authentication to " + host + " failed";
                case HOST_UNREACHABLE -> host + " is unreachable over SSH";
                default -> "ssh " + host + " failed";
            };
        }

        private static String remedy(HostProblem problem, String host, String sshArguments) {
            return switch (problem) {
                case HOST_KEY_CHANGED ->
                    command(
                                    "if the host was reinstalled: compare the fingerprint on its console, then run ssh-keygen -R %s",
                                    host)
                            + " and ssh " + sshArguments + ". Otherwise, another machine may be impersonating the host";
                case HOST_KEY_UNKNOWN -> "run ssh " + sshArguments + " once, and compare the fingerprint that it shows";
                case HOST_ACCESS_DENIED ->
                    "ssh-add -l shows the keys that are offered; one of them must be in ~/.ssh/authorized_keys on the host";
                case HOST_UNREACHABLE ->
                    "check that the host is up and its name is right; for details: ssh -v " + sshArguments + " true";
                default -> "for details: ssh -v " + sshArguments + " true";
            };
        }

        /** Extracts the line that states the reason, without the banner and advice that ssh prints around it. */
        private static String reason(HostProblem problem, String errors) {
            if (problem == HostProblem.HOST_KEY_CHANGED) {
                return "";
            }
            List<String> lines = errors.lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
            if (lines.isEmpty()) {
                return ": the connection was lost"; // ssh gives no details for a shared connection
            }
            for (ErrorPattern errorPattern : ERROR_PATTERNS) {
                for (String line : lines) {
                    if (errorPattern.problem() == problem
                            && errorPattern.pattern().matcher(line).find()) {
                        return ": " + line;
                    }
                }
            }
            return ": " + lines.get(lines.size() - 1);
        }
    }
}
