package io.raftkv.ctl.hosts;

import io.raftkv.ctl.hosts.HostException.HostProblem;
import io.raftkv.ctl.output.HumanDuration;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** This machine. */
final class LocalCommands implements CommandRunner {
    private final String node;

    /** @param node for messages */
    LocalCommands(String node) {
        this.node = node;
    }

    @Override
    public Ending run(HostCommand command, OutputStream output) {
        Optional<Ending> ending;
        try {
            ending = ChildProcess.run(Privilege.wrap(command), command.input(), output, command.timeout());
        } catch (IOException e) {
            throw new HostException(
                    HostProblem.COMMAND_NOT_FOUND, node + ": cannot start " + command.words(), e.getMessage(), e);
        }
        return ending.orElseThrow(() -> new HostException(
                HostProblem.HOST_TIMEOUT,
                node + ": timed out after " + HumanDuration.of(command.timeout()) + ": " + command.words()
                        + "; the command was stopped, unless it runs as root",
                "check what it did before you retry"));
    }

    /**
     * The environment in which programs give messages that can be recognised, and still read names and keys as they are. In
     * plain {@code C} a Java program takes every letter beyond ASCII for a question mark.
     */
    static final class EnglishInUtf8 {
        private static final String LOCALE = "C.UTF-8";
        /** Without it, {@code LANGUAGE} would win over every locale but plain {@code C} (gettext(3)). */
        private static final String UNTRANSLATED = "C";

        private static final String SCRIPT =
                "LC_ALL=" + LOCALE + " LANGUAGE=" + UNTRANSLATED + "; export LC_ALL LANGUAGE; ";

        private EnglishInUtf8() {}

        static void putInto(Map<String, String> environment) {
            environment.put("LC_ALL", LOCALE);
            environment.put("LANGUAGE", UNTRANSLATED);
        }
    }

    /** Wraps a program so that it speaks English, and has root's rights when it needs them. */
    static final class Privilege {
        private static final String AS_ASKED = "exec \"$@\"";
        /** Root does not need sudo, and a minimal system may not have it. */
        private static final String AS_ROOT = "[ \"$(id -u)\" = 0 ] || exec sudo -n -- \"$@\"; exec \"$@\"";

        private Privilege() {}

        static List<String> wrap(HostCommand command) {
            return wrap(command, "");
        }

        /** @param first what the shell does before it starts the program */
        static List<String> wrap(HostCommand command, String first) {
            String script = EnglishInUtf8.SCRIPT + first + (command.asRoot() ? AS_ROOT : AS_ASKED);
            List<String> wrapped = new ArrayList<>(List.of("sh", "-c", script, "sh"));
            wrapped.addAll(command.arguments());
            return wrapped;
        }
    }
}
