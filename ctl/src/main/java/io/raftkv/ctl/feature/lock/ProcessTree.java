package io.raftkv.ctl.feature.lock;

import io.raftkv.ctl.base.host.ShellScript;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A command and all of its descendants: the processes in its session and those with its marker in their environment. A
 * process group is not sufficient, because {@code timeout} and shells with job control leave the group, and daemons
 * also leave the session.
 *
 * @param leader the command's PID, which is also its process group and session ID
 * @param mark a marker that appears only in the environment of these processes
 */
record ProcessTree(DetachedShell shell, long leader, String mark) {
    /** The environment variable that holds one marker for each lock that a process runs under. */
    static final String MARKER_VARIABLE = "RAFTKV_LOCK_RUN";

    /** Loaded in advance, because an upgrade may replace the JAR while the command runs. */
    private static final String SCRIPT = ShellScript.load("lock-signal.sh");

    /** Returns the PIDs of all processes in the tree. */
    List<String> members() throws IOException, InterruptedException {
        return run("list", "");
    }

    /**
     * Sends a signal to the command's process group, as a terminal does. Stopped processes are resumed so that they can
     * handle it.
     */
    void forwardSignal(String signal) throws IOException, InterruptedException {
        run("forward", signal);
    }

    void terminate() throws IOException, InterruptedException {
        run("terminate", "");
    }

    void kill() throws IOException, InterruptedException {
        run("kill", "");
    }

    private List<String> run(String action, String signal) throws IOException, InterruptedException {
        Process process = shell.builder(SCRIPT, "lock-signal", Long.toString(leader), mark, action, signal)
                .start();
        process.getOutputStream().close();
        try (InputStream out = process.getInputStream()) {
            String pids = new String(out.readAllBytes(), StandardCharsets.US_ASCII).strip();
            if (process.waitFor() != 0) {
                throw new IOException(
                        "cannot find the command's processes: sh exited with code " + process.exitValue());
            }
            return pids.isEmpty() ? List.of() : List.of(pids.split(" "));
        }
    }
}
