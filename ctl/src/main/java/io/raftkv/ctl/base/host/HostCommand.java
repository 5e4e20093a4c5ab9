package io.raftkv.ctl.base.host;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.Check;
import io.raftkv.util.InvalidUtf8;
import java.time.Duration;
import java.util.List;

/**
 * A program and its arguments for a host, never a line for a shell.
 *
 * @param arguments the program first; none holds a NUL, which no argument can carry, or {@link InvalidUtf8}
 * @param asRoot needs root's rights there; {@code sudo -n} gives them to a user who has not
 * @param timeout until it must have ended, the connection to the host included
 */
public record HostCommand(List<String> arguments, boolean asRoot, CommandInput input, Duration timeout) {
    /** For what is meant to run until somebody stops it. */
    public static final Duration NO_LIMIT = Duration.ofDays(36_500);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public HostCommand {
        arguments = List.copyOf(arguments);
        Check.argument(!arguments.isEmpty(), "a command without a program");
        Check.argument(
                arguments.stream().noneMatch(argument -> argument.indexOf('\0') >= 0), "an argument holds a NUL");
        arguments.stream().filter(InvalidUtf8::isIn).findFirst().ifPresent(name -> {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the name '" + name + "' is not valid UTF-8, so it cannot be passed to another program",
                    "rename the file or directory");
        });
    }

    public static HostCommand of(String... arguments) {
        return new HostCommand(List.of(arguments), false, CommandInput.EMPTY, TIMEOUT);
    }

    public HostCommand asRoot(boolean root) {
        return new HostCommand(arguments, root, input, timeout);
    }

    public HostCommand withInput(CommandInput from) {
        return new HostCommand(arguments, asRoot, from, timeout);
    }

    public HostCommand withTimeout(Duration time) {
        return new HostCommand(arguments, asRoot, input, time);
    }

    /** For somebody to paste into a shell. */
    public String toShellLine() {
        return PosixQuoting.line(arguments);
    }

    /** For messages: what a person would have typed, without what is secret. */
    String describe() {
        String joined = arguments.get(0).equals("sh") && arguments.size() > 3
                ? String.join(
                        " ", arguments.subList(3, arguments.size())) // the script is ours, its name says what it does
                : String.join(" ", arguments);
        return HostOutputRedactor.of(joined.replace('\n', ' '));
    }
}
