package io.raftkv.ctl.feature.lock;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.ExecutableSearch;
import java.io.File;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs shell scripts for process sessions and signals, which Java does not support. The scripts use only features
 * common to dash and BusyBox. Each runs in its own session, isolated from terminal signals and from signals to the
 * raftkvctl process group.
 *
 * @param path the search path for the scripts, because cron's default is minimal
 */
record DetachedShell(Path setsid, Path sh, String path) {
    /** The time since boot, a monotonic clock that both Java and a script can read. */
    static final Path UPTIME = Path.of("/proc/uptime");

    /** @throws CtlException if this host lacks a dependency of the scripts */
    static DetachedShell find() {
        String path = ExecutableSearch.searchPath() + ":/usr/bin:/bin";
        if (!Files.isReadable(UPTIME)) {
            throw missingDependency(UPTIME.toString(), "run the command on Linux, with all of /proc mounted");
        }
        requireProgram("grep", path);
        requireProgram("sleep", path);
        return new DetachedShell(requireProgram("setsid", path), requireProgram("sh", path), path);
    }

    private static Path requireProgram(String name, String path) {
        return ExecutableSearch.find(name, path)
                .orElseThrow(() -> missingDependency(name, "install it in one of these directories: " + path));
    }

    private static CtlException missingDependency(String dependency, String remedy) {
        return CtlException.failure(dependency + " is required to stop the command before the lock expires", remedy);
    }

    /**
     * Returns the command line for a script. A child of the JVM is never a process group leader, so {@code setsid} does
     * not fork and the PID equals the session ID.
     */
    List<String> commandLine(String script, String name, List<String> arguments) {
        List<String> commandLine = new ArrayList<>(List.of(setsid.toString(), sh.toString(), "-c", script, name));
        commandLine.addAll(arguments);
        return commandLine;
    }

    /**
     * Returns a process builder with a clean environment and a short command line that {@code pkill -f raftkv} does not
     * match.
     */
    ProcessBuilder builder(String script, String name, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(commandLine("eval \"$SCRIPT\"", name, List.of(arguments)))
                .directory(new File("/"))
                .redirectError(Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().put("PATH", path);
        builder.environment().put("SCRIPT", script);
        return builder;
    }
}
