package io.raftkv.ctl.base.host;

import java.util.ArrayList;
import java.util.List;

/** Wraps a command in a shell that sets the locale and obtains root privileges if required. */
final class ShellWrapper {
    private static final String AS_CURRENT_USER = "exec \"$@\"";
    /** Root does not need sudo, and a minimal system may not have it. */
    private static final String AS_ROOT = "[ \"$(id -u)\" = 0 ] || exec sudo -n -- \"$@\"; exec \"$@\"";

    private ShellWrapper() {}

    static List<String> wrap(HostCommand command) {
        return wrap(command, "");
    }

    /** @param preamble shell code to run before the program starts */
    static List<String> wrap(HostCommand command, String preamble) {
        String script = CommandLocale.SCRIPT + preamble + (command.asRoot() ? AS_ROOT : AS_CURRENT_USER);
        List<String> wrapped = new ArrayList<>(List.of("sh", "-c", script, "sh"));
        wrapped.addAll(command.arguments());
        return wrapped;
    }
}
