package io.raftkv.ctl.base.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Processes that neither Ctrl-C nor the end of this terminal reaches. Those signals go to everything in the
 * foreground, but a command that stops after the running step must not lose the processes of that step.
 */
public final class DetachedSession {
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private DetachedSession() {}

    /** @return the command line that starts it so, with the same pid; where that cannot be, as it was */
    public static List<String> of(List<String> command) {
        if (!Files.isExecutable(SETSID)) {
            return command;
        }
        List<String> arguments = new ArrayList<>(List.of(SETSID.toString()));
        arguments.addAll(command);
        return arguments;
    }
}
