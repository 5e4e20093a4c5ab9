package io.raftkv.ctl.feature.playground;

import io.raftkv.config.EnvironmentFile;
import io.raftkv.ctl.base.host.DetachedSession;
import io.raftkv.ctl.base.host.LiveProcessState;
import io.raftkv.ctl.base.host.ProcessIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The operating system's process of one node: started, signalled, and known again by a later {@code raftkvctl}. */
final class AgentProcess {
    private static final long POLL_MILLIS = 20;
    /**
     * Several agents share one machine for some minutes: code that is compiled at once and not twice, no collector
     * threads. This halves the cost of a start. The user's JAVA_OPTS come later on the command line, and win.
     */
    private static final String FAST_START_OPTIONS = "-XX:TieredStopAtLevel=1";

    private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use\\w+GC\\b");

    private final NodeDirectory directory;

    AgentProcess(NodeDirectory directory) {
        this.directory = directory;
    }

    /** @return empty when it does not run */
    Optional<LiveProcessState> state() throws IOException {
        Optional<ProcessIdentity> identity = findProcess();
        return identity.isEmpty() ? Optional.empty() : identity.get().state();
    }

    /** @return the pid, empty when it does not run */
    Optional<Long> pid() throws IOException {
        return findProcess().map(ProcessIdentity::pid);
    }

    /**
     * As recorded; else found by its command line, when a raftkvctl was killed after the start and before the record.
     */
    private Optional<ProcessIdentity> findProcess() throws IOException {
        Optional<ProcessIdentity> recorded = directory.recordedProcess();
        if (recorded.isPresent() && recorded.get().state().isPresent()) {
            return recorded;
        }
        return ProcessIdentity.findByArguments(arguments());
    }

    private List<String> arguments() {
        return List.of("--config", directory.config().toString());
    }

    /**
     * Starts the agent in a session of its own, so that neither Ctrl-C nor the end of this terminal reaches it, and
     * with its own files alone: of the variables that configure an agent, it gets only those in its {@code raftkv.env}.
     */
    void start(Path agent) throws IOException {
        List<String> command = new ArrayList<>(List.of(agent.toString()));
        command.addAll(arguments());
        ProcessBuilder builder = new ProcessBuilder(DetachedSession.of(command))
                .directory(directory.path().toFile())
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.log().toFile()))
                .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV_"));
        builder.environment().putAll(EnvironmentFile.serviceEnvironment(Optional.of(directory.config()), Map.of()));
        // The JVM refuses to start with two garbage collectors.
        boolean collectorChosen = Stream.of("JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .anyMatch(name -> COLLECTOR
                        .matcher(builder.environment().getOrDefault(name, ""))
                        .find());
        String options = collectorChosen ? FAST_START_OPTIONS : FAST_START_OPTIONS + " -XX:+UseSerialGC";
        builder.environment().merge("JAVA_OPTS", options, (userOptions, defaults) -> defaults + " " + userOptions);
        Process process = builder.start();
        Optional<ProcessIdentity> identity = ProcessIdentity.of(process.pid());
        if (identity.isPresent()) {
            directory.record(identity.get());
        }
    }

    void kill() throws IOException {
        signal("KILL");
    }

    void pause() throws IOException {
        signal("STOP");
    }

    void resume() throws IOException {
        signal("CONT");
    }

    /** Asks the process to end; a paused one is woken, or it could not hear it. */
    void terminate() throws IOException {
        signal("TERM");
        signal("CONT");
    }

    /** @return whether the process has ended within that time */
    boolean awaitExit(Duration timeout) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (state().isPresent()) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
        directory.deletePidFile();
        return true;
    }

    private void signal(String name) throws IOException {
        Optional<Long> pid = pid();
        if (pid.isEmpty()) {
            return;
        }
        // The shell's own kill: a minimal system has no /bin/kill, and Java knows TERM and KILL only.
        Process kill = new ProcessBuilder(
                        "sh",
                        "-c",
                        "kill -s \"$1\" \"$2\"",
                        "sh",
                        name,
                        pid.get().toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            kill.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while sending SIG" + name + " to " + pid.get(), e);
        }
    }
}
