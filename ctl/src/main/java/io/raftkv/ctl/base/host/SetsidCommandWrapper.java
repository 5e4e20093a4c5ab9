package io.raftkv.ctl.base.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts processes in a new session, so that Ctrl-C and terminal hangups do not reach them. These signals go to the
 * whole foreground process group, but an interrupted command needs the current step's processes to finish.
 */
public final class SetsidCommandWrapper {
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private SetsidCommandWrapper() {}

    /**
     * Returns a command line that runs the command in a new session with the same PID, or the original command if that
     * is not possible.
     */
    public static List<String> of(List<String> command) {
        if (!Files.isExecutable(SETSID)) {
            return command;
        }
        List<String> arguments = new ArrayList<>(List.of(SETSID.toString()));
        arguments.addAll(command);
        return arguments;
    }
}
