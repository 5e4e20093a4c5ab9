package io.raftkv.ctl.feature.lock;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A command and all that it has started: the processes of its session, and those with its mark in their environment. A process
 * group would not do: {@code timeout} and shells with job control leave it, and a daemon leaves the session, too.
 *
 * @param leader pid of the command, and so of its group and its session
 * @param mark in no environment but theirs
 */
record ProcessTree(DetachedShell shell, long leader, String mark) {
    /** The variable with the marks, one for each lock that a process runs under. */
    static final String MARKER_VARIABLE = "RAFTKV_LOCK_RUN";

    /** Need {@code $leader} and {@code $mark}. A zombie is no member. Killing is repeated, because members may fork meanwhile. With -F, the grep of BusyBox would read no further than the first variable. */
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

    /** Their pids. */
    List<String> members() throws IOException, InterruptedException {
        return run("find_members; echo $members");
    }

    /** To the command's process group, as a terminal does it. One that is stopped goes on, so that it can act on it. */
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
