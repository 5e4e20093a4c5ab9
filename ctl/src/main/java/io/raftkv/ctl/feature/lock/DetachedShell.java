package io.raftkv.ctl.feature.lock;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.ChildCommand;
import java.io.File;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs scripts for what Java cannot do: sessions of processes, and signals. They use only what dash and BusyBox both have. Each
 * runs in a session of its own, where no key of the terminal and no signal to the group of raftkvctl reaches it.
 *
 * @param path where the scripts look for programs; that of cron is short
 */
record DetachedShell(Path setsid, Path sh, String path) {
    /** Time since boot: a clock that Java and a script can both read, and that nobody sets. */
    static final Path UPTIME = Path.of("/proc/uptime");

    /** @throws CtlException if this machine lacks something that the scripts need */
    static DetachedShell find() {
        String path = ChildCommand.searchPath() + ":/usr/bin:/bin";
        if (!Files.isReadable(UPTIME)) {
            throw missingDependency(UPTIME.toString(), "run the command on Linux, with all of /proc mounted");
        }
        requireProgram("grep", path);
        requireProgram("sleep", path);
        return new DetachedShell(requireProgram("setsid", path), requireProgram("sh", path), path);
    }

    private static Path requireProgram(String name, String path) {
        return ChildCommand.find(name, path)
                .orElseThrow(() -> missingDependency(name, "install it in one of these directories: " + path));
    }

    private static CtlException missingDependency(String dependency, String remedy) {
        return new CtlException(
                ExitCode.FAILURE, dependency + " is required to stop the command before the lock expires", remedy);
    }

    /** No child of Java leads a group, so {@code setsid} does not fork: the pid of the process is that of its session. */
    List<String> commandLine(String script, String name, List<String> arguments) {
        List<String> commandLine = new ArrayList<>(List.of(setsid.toString(), sh.toString(), "-c", script, name));
        commandLine.addAll(arguments);
        return commandLine;
    }

    /** With nothing of the caller's environment, and one short line in {@code ps} that no {@code pkill -f raftkv} matches. */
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
