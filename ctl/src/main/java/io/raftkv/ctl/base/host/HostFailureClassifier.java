package io.raftkv.ctl.base.host;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.Json;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes command failures that are caused by the host rather than by the program. */
final class HostFailureClassifier {
    static final int NOT_FOUND_STATUS = 127;
    private static final Pattern SUDO_REFUSED =
            Pattern.compile("(?m)^sudo: .*(password is required|terminal is required"
                    + "|no tty present|must have a tty|unable to (read|stat)|no valid sudoers|effective uid)"
                    + "|is not in the sudoers file|^Sorry, user .* is not allowed to execute|may not run sudo on");
    private static final Pattern SUDO_REQUIRES_TTY = Pattern.compile("(?m)^sudo: .*must have a tty");
    private static final Pattern SUDO_NOT_FOUND = Pattern.compile("(?m)^sudo: (\\S+): command not found$");
    private static final Pattern NO_SUDO = Pattern.compile("exec: sudo: not found|sudo: (command )?not found");
    private static final Pattern DISK_FULL = Pattern.compile("No space left on device|Disk quota exceeded");
    private static final Pattern BUS_DENIED =
            Pattern.compile("Interactive authentication required|Access denied as the requested operation"
                    + "|(?m)^Failed to \\w+ \\S+: Access denied$");

    private HostFailureClassifier() {}

    /** @return empty if no host problem is recognized, so the program's own result applies */
    static Optional<HostException> of(String node, HostCommand command, CommandExit exit) {
        String errors = exit.errors();
        if (exit.exitStatus() == 0) {
            return Optional.empty();
        }
        if (command.asRoot() && NO_SUDO.matcher(errors).find()) {
            return problem(
                    HostProblem.COMMAND_NOT_FOUND,
                    node + ": sudo is not installed",
                    "install sudo there, or log in as root");
        }
        if (command.asRoot() && SUDO_REQUIRES_TTY.matcher(errors).find()) {
            return problem(
                    HostProblem.SUDO_REFUSED,
                    node + ": sudo requires a terminal on the host: " + lastLine(errors),
                    "allow sudo without a terminal, in /etc/sudoers.d on the host: Defaults:USER !requiretty");
        }
        if (command.asRoot() && SUDO_REFUSED.matcher(errors).find()) {
            return problem(
                    HostProblem.SUDO_REFUSED,
                    node + ": sudo does not let this user run " + command.describe() + ": " + lastLine(errors),
                    "allow sudo without a password, in /etc/sudoers.d on the host: USER ALL=(root) NOPASSWD: ALL");
        }
        if (exit.exitStatus() == NOT_FOUND_STATUS
                || SUDO_NOT_FOUND.matcher(errors).find()) {
            String program = command.arguments().get(0);
            return problem(
                    HostProblem.COMMAND_NOT_FOUND,
                    program.equals("sh")
                            ? node + ": a program is missing on the host: " + lastLine(errors)
                            : node + ": there is no " + program + " on the host",
                    "install it, or add it to the PATH for SSH commands on the host");
        }
        if (DISK_FULL.matcher(errors).find()) {
            return problem(
                    HostProblem.HOST_DISK_FULL,
                    node + ": a disk on the host is full: " + unwrapJsonError(lastLine(errors)),
                    "to see which one, run df -h on the host");
        }
        if (BUS_DENIED.matcher(errors).find()) {
            return problem(
                    HostProblem.HOST_ACCESS_DENIED,
                    node + ": this user may not control services: " + lastLine(errors),
                    "set sudo=true for the node in the inventory: raftkvctl context set --help");
        }
        return Optional.empty();
    }

    private static Optional<HostException> problem(HostProblem problem, String message, String remedy) {
        return Optional.of(new HostException(problem, message, remedy));
    }

    /** The agent's offline commands report errors as JSON when their output is JSON. */
    private static String unwrapJsonError(String line) {
        try {
            return Json.mapper().readTree(line).path("error").asText(line);
        } catch (JsonProcessingException plainText) {
            return line;
        }
    }

    static String lastLine(String errors) {
        return errors.lines()
                .filter(line -> !line.isBlank())
                .reduce((first, second) -> second)
                .orElse("no error message");
    }
}
