package io.raftkv.ctl.base.host;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.Check;
import io.raftkv.util.InvalidUtf8Detector;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * A program and its arguments to run on a host. A command is never a shell command line.
 *
 * @param arguments the program followed by its arguments, none of which may contain NUL or {@link InvalidUtf8Detector}
 * @param asRoot whether the command needs root privileges, which a non-root user obtains with {@code sudo -n}
 * @param timeout the time limit, including connection setup
 */
public record HostCommand(List<String> arguments, boolean asRoot, CommandInput input, Duration timeout) {
    /** The timeout for commands that run until they are stopped. */
    public static final Duration NO_LIMIT = Duration.ofDays(36_500);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public HostCommand {
        arguments = List.copyOf(arguments);
        Check.argument(!arguments.isEmpty(), "a command without a program");
        Check.argument(
                arguments.stream().noneMatch(argument -> argument.indexOf('\0') >= 0), "an argument holds a NUL");
        arguments.stream().filter(InvalidUtf8Detector::isIn).findFirst().ifPresent(name -> {
            throw CtlException.refused(
                    "the name '" + name + "' is not valid UTF-8, so it cannot be passed to another program",
                    "rename the file or directory");
        });
    }

    public static HostCommand of(String... arguments) {
        return new HostCommand(List.of(arguments), false, CommandInput.EMPTY, TIMEOUT);
    }

    /** Returns a copy with further arguments. */
    public HostCommand append(Collection<String> more) {
        return new HostCommand(Stream.concat(arguments.stream(), more.stream()).toList(), asRoot, input, timeout);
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

    /** Returns a readable, redacted form of the command for messages. */
    String describe() {
        String joined = arguments.get(0).equals("sh") && arguments.size() > 3
                ? String.join(
                        // Omit our script's body, because its name describes it.
                        " ", arguments.subList(3, arguments.size()))
                : String.join(" ", arguments);
        return HostOutputRedactor.of(joined.replace('\n', ' '));
    }
}
