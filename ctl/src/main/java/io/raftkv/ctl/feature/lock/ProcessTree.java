package io.raftkv.ctl.feature.lock;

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

    /**
     * Shell functions that require {@code $leader} and {@code $mark}. Zombies are excluded. The kill is repeated
     * because members may fork concurrently. The -F option is avoided because BusyBox grep would then stop after the
     * first variable.
     */
    static final String FUNCTIONS = """
            find_members() {
                members=
                for file in $(grep -lsE "[)] [^ZX] [0-9]+ [0-9]+ $leader [^)]*\\$" /proc/[0-9]*/stat
                        grep -ls -e "$mark" /proc/[0-9]*/environ); do
                    file=${file#/proc/}
                    case "$members " in
                        *" ${file%/*} "*) ;;
                        *) members="$members ${file%/*}" ;;
                    esac
                done
            }
            kill_members() {
                kill -KILL "-$leader"
                for round in 1 2 3 4 5 6 7 8 9 10; do
                    find_members
                    [ -n "$members" ] || break
                    kill -KILL $members
                done
            }
            """;

    /** Returns the PIDs of all processes in the tree. */
    List<String> members() throws IOException, InterruptedException {
        return run("find_members; echo $members");
    }

    /**
     * Sends a signal to the command's process group, as a terminal does. Stopped processes are resumed so that they can
     * handle it.
     */
    void forwardSignal(String signal) throws IOException, InterruptedException {
        run("kill -" + signal + " -$leader || kill -" + signal + " $leader; kill -CONT -$leader");
    }

    void terminate() throws IOException, InterruptedException {
        run("find_members; kill -TERM $members; kill -CONT $members");
    }

    void kill() throws IOException, InterruptedException {
        run("kill_members");
    }

    private List<String> run(String script) throws IOException, InterruptedException {
        String fullScript = "trap '' INT TERM HUP; leader=$1 mark=$2\n" + FUNCTIONS + script + "; exit 0";
        Process process = shell.builder(fullScript, "lock-signal", Long.toString(leader), mark)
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
