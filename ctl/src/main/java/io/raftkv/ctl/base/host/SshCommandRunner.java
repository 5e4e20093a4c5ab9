package io.raftkv.ctl.base.host;

import io.raftkv.ctl.base.output.HumanDuration;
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
 * Another machine, through the system's own {@code ssh}: the user's configuration, agent, certificates and jump hosts
 * apply. What must not depend on them is set here: never ask, never accept an unknown host key, no forwarding.
 */
final class SshCommandRunner implements CommandRunner {
    private static final Pattern IPV6_URL = Pattern.compile("ssh://([^/]+@)?\\[([^\\]/]+)](?::(\\d+))?/?");

    private static final int CONNECT_SECONDS_MAX = 10;
    /** A host that has stopped answering is given up after three of these. */
    private static final int ALIVE_SECONDS = 5;

    private static final int CONTROL_PERSIST_SECONDS = 60;
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    private final String node;
    private final String host;
    private final Optional<Path> configuration;
    private final Optional<Path> identity;
    private final SshConnections connections;

    /**
     * @param node for messages
     * @param host name, {@code user@name} or {@code ssh://} address, as the inventory has it
     * @param configuration instead of the user's and the system's, if given
     * @param identity the only key that is offered, if given
     */
    SshCommandRunner(
            String node,
            String host,
            Optional<Path> configuration,
            Optional<Path> identity,
            SshConnections connections) {
        this.node = node;
        this.host = host;
        this.configuration = configuration;
        this.identity = identity;
        this.connections = connections;
    }

    @Override
    public CommandExit run(HostCommand command, OutputStream output) {
        LoginOutputFilter commandOutput = new LoginOutputFilter(output);
        Optional<CommandExit> termination;
        try {
            termination = ChildProcess.run(arguments(command), command.input(), commandOutput, command.timeout());
        } catch (IOException e) {
            throw notInstalled(e);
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
        // Not even a shell for the command: what the login shell says is the reason, wherever it says it.
        return new CommandExit(exitStatus, errors.isBlank() ? commandOutput.precedingText() : errors);
    }

    HostException notInstalled(IOException e) {
        return new HostException(
                HostProblem.COMMAND_NOT_FOUND,
                "there is no " + connections.program() + " on this machine: " + e.getMessage(),
                "install the OpenSSH client",
                e);
    }

    /** @param errors what ssh printed before it ended */
    HostException failure(String errors) {
        StringBuilder sshArguments = new StringBuilder();
        configuration.ifPresent(file -> sshArguments.append("-F ").append(file).append(' '));
        identity.ifPresent(file -> sshArguments.append("-i ").append(file).append(' '));
        return SshFailureClassifier.of(node, host, sshArguments + host, errors);
    }

    /** Whether the shared connection stands: then 255 was the exit status of the program, not of ssh. */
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
        arguments.add(PosixQuoting.line(ShellWrapper.wrap(command, LoginOutputFilter.PRINT_MARKER)));
        return arguments;
    }

    /** The command line that connects both streams with a subsystem of the host's ssh server, such as {@code sftp}. */
    List<String> subsystem(String name) {
        List<String> arguments = argumentsWithOptions();
        arguments.add("-s");
        arguments.addAll(destination());
        arguments.add(name);
        return arguments;
    }

    /** ssh refuses an address of IPv6 in a URL, so it gets the parts. */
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
                "LogLevel=INFO", // below it, ssh keeps its reasons to itself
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
     * What the program on the host writes, without what its login shell wrote before: the output of a {@code ~/.bashrc}, and
     * banners, which come with the errors. A mark on both streams divides them.
     */
    static final class LoginOutputFilter extends OutputStream {
        private static final String MARKER = "\002raftkvctl\003";
        /**
         * For the shell on the host. Written so, the mark is not in the command itself, which a login shell may print
         * ({@code set -x}). Errors are redacted before they come here; the semicolon keeps the mark from being taken for the
         * secret behind a last word such as {@code Password:}.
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
                // The first character of the mark occurs only there, so a partial match never hides a later one.
                matched = read == MARKER.charAt(matched) ? matched + 1 : read == MARKER.charAt(0) ? 1 : 0;
                started = matched == MARKER.length();
            }
            if (next < offset + length) {
                commandOutput.write(bytes, next, offset + length - next);
            }
        }

        /** Whether the host came as far as to start the program. */
        boolean hasStarted() {
            return started;
        }

        String precedingText() {
            return preceding.redactedText();
        }

        /** @return all of them if the program was not started: then they say why */
        static String errors(String text) {
            int mark = text.indexOf(MARKER);
            return mark < 0 ? text : text.substring(mark + MARKER.length()).strip();
        }
    }

    /**
     * What {@code ssh} means when it exits with 255, told by its English messages (OpenSSH 7.6 to 9.9). An unknown one
     * is passed on as it is.
     */
    static final class SshFailureClassifier {
        /** The exit status of ssh itself (ssh(1), EXIT STATUS); a program on the host may have it, too. */
        static final int EXIT_STATUS = 255;

        private record ErrorPattern(Pattern pattern, HostProblem problem) {
            static ErrorPattern of(String expression, HostProblem problem) {
                return new ErrorPattern(Pattern.compile(expression), problem);
            }
        }

        /** In this order: a changed key makes ssh say the words of an unknown one, too. */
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
         * @param node for the message
         * @param host as ssh was told it
         * @param sshArguments what to type after {@code ssh} to get there by hand
         * @param errors what ssh printed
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
                    "if the host was reinstalled: compare the fingerprint on its console, then run"
                            + " ssh-keygen -R " + host + " and ssh " + sshArguments
                            + ". Otherwise, another machine may be impersonating the host";
                case HOST_KEY_UNKNOWN -> "run ssh " + sshArguments + " once, and compare the fingerprint that it shows";
                case HOST_ACCESS_DENIED ->
                    "ssh-add -l shows the keys that are offered; one of them must be in ~/.ssh/authorized_keys on the host";
                case HOST_UNREACHABLE ->
                    "check that the host is up and its name is right; for details: ssh -v " + sshArguments + " true";
                default -> "for details: ssh -v " + sshArguments + " true";
            };
        }

        /** The line that says it, without the frame of hash signs and the advice that ssh prints around it. */
        private static String reason(HostProblem problem, String errors) {
            if (problem == HostProblem.HOST_KEY_CHANGED) {
                return "";
            }
            List<String> lines = errors.lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
            if (lines.isEmpty()) {
                return ": the connection was lost"; // of a shared one, nothing more is told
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
