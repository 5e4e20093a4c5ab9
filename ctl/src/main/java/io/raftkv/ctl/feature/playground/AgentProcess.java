package io.raftkv.ctl.feature.playground;

import io.raftkv.api.ExitCode;
import io.raftkv.config.EnvironmentFileReader;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.host.LiveProcessState;
import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.base.host.SetsidCommandWrapper;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts and signals a playground node's process, and finds the process again in later {@code raftkvctl} runs. */
record AgentProcess(NodeDirectory directory) {
    private static final long POLL_MILLIS = 20;
    /**
     * Several short-lived agents share one machine, so they use only the first JIT tier and no GC threads, which halves
     * the startup cost. The user's JAVA_OPTS come later on the command line and take precedence.
     */
    private static final String FAST_START_OPTIONS = "-XX:TieredStopAtLevel=1";

    private static final String SKIP_BOOTSTRAP_CHECK = " -Draftkv.foundingMillis=0";

    private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use\\w+GC\\b");

    /** @return the state, or empty if the process is not running */
    Optional<LiveProcessState> state() throws IOException {
        Optional<ProcessIdentity> identity = findProcess();
        return identity.isEmpty() ? Optional.empty() : identity.get().state();
    }

    /** @return the PID, or empty if the process is not running */
    Optional<Long> pid() throws IOException {
        return findProcess().map(ProcessIdentity::pid);
    }

    /**
     * Returns the recorded process. Falls back to a search by command line, in case raftkvctl was killed between
     * starting the process and recording it.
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
     * Starts the agent in its own session, so that neither Ctrl-C nor closing the terminal affects it. Agent
     * configuration variables are not inherited; only those in the node's {@code raftkv.env} apply.
     */
    void start(Path agent) throws IOException {
        start(agent, "");
    }

    /**
     * Starts a new playground's bootstrap node without the check for an existing cluster, which takes three election
     * timeouts. No cluster can count the node as a member, because its ports have just been chosen.
     */
    void bootstrap(Path agent) throws IOException {
        start(agent, SKIP_BOOTSTRAP_CHECK);
    }

    private void start(Path agent, String extraOptions) throws IOException {
        List<String> command = new ArrayList<>(List.of(agent.toString()));
        command.addAll(arguments());
        ProcessBuilder builder = new ProcessBuilder(SetsidCommandWrapper.of(command))
                .directory(directory.path().toFile())
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.log().toFile()))
                .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV_"));
        builder.environment()
                .putAll(EnvironmentFileReader.serviceEnvironment(Optional.of(directory.config()), Map.of()));
        // The JVM refuses to start with two garbage collectors.
        boolean collectorChosen = Stream.of("JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .anyMatch(name -> COLLECTOR
                        .matcher(builder.environment().getOrDefault(name, ""))
                        .find());
        String options = FAST_START_OPTIONS + (collectorChosen ? "" : " -XX:+UseSerialGC") + extraOptions;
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

    /** Sends SIGTERM, and resumes the process so that it can handle the signal if it was paused. */
    void terminate() throws IOException {
        try {
            directory.recordStopping();
        } catch (IOException unwritable) {
            // A node must stop even if its directory is full or gone. The marker matters only if this command is
            // killed.
        }
        signal("TERM");
        signal("CONT");
    }

    /** @return whether the process exited within the timeout */
    boolean awaitExit(Duration timeout) throws IOException {
        Deadline deadline = Deadline.in(timeout);
        while (state().isPresent()) {
            if (deadline.isExpired()) {
                return false;
            }
            sleep(POLL_MILLIS);
        }
        directory.recordExit();
        return true;
    }

    /** @throws CtlException if the thread is interrupted */
    static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(
                    ExitCode.INTERRUPTED, "interrupted: some agents may still be running", "raftkvctl playground list");
        }
    }

    private void signal(String name) throws IOException {
        Optional<Long> pid = pid();
        if (pid.isEmpty()) {
            return;
        }
        // Use the shell builtin: minimal systems lack /bin/kill, and Java can send only TERM and KILL.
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
