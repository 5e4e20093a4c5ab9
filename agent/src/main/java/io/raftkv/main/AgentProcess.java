package io.raftkv.main;

import com.google.common.util.concurrent.Uninterruptibles;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.StopCause;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.InvalidConfigException;
import io.raftkv.config.LoadedConfig;
import io.raftkv.config.UnresolvedAddressDiagnostics;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages the process lifecycle of an {@link Agent}: startup, signal handling and shutdown. */
final class AgentProcess {
    private static final Logger LOG = LoggerFactory.getLogger(AgentProcess.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(25);

    /** A sentinel, not an exit code: the node is running on its own threads, and the process exits when they finish. */
    static final int RUNNING = -1;

    private final AgentConfig config;
    private final LoadedConfig loaded;
    private final boolean throwaway;
    private final BuildInfo build;
    private final HistoryRecorder historyRecorder;
    private final FatalErrorHandler fatalHandler;
    private final SystemdNotifier supervisor = new SystemdNotifier();
    private final Thread startupThread = Thread.currentThread();
    private final AtomicReference<StopSignal> stopRequest = new AtomicReference<>();
    private final AtomicBoolean shuttingDown = new AtomicBoolean();
    private volatile Agent agent;

    /** @param cacheDirectory the cache directory of the service that runs this process */
    AgentProcess(LoadedConfig loaded, boolean throwaway, Optional<Path> cacheDirectory, BuildInfo build) {
        this.loaded = loaded;
        this.throwaway = throwaway;
        this.config = loaded.config();
        this.build = build;
        this.historyRecorder = new HistoryRecorder(config.storage().dataDir(), cacheDirectory);
        this.fatalHandler = new FatalErrorHandler(config.storage().dataDir(), historyRecorder);
    }

    /**
     * Starts the agent. On failure, prints a one-line reason to {@code err}.
     *
     * @return {@link #RUNNING}, or the exit code
     */
    int run(PrintWriter err) {
        LogSetup.apply(config.log().format(), config.log().level());
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fatalHandler.accept(failure));
        StopSignal.handle(this::onStopSignal);
        loaded.warnings().forEach(warning -> LOG.warn("configuration: {}", warning));
        DaemonThreads.start("raftkv-long-start", this::monitorStartup);
        historyRecorder.recordAttempt();
        try {
            agent = Agent.start(loaded, throwaway, build, historyRecorder, fatalHandler);
        } catch (StartRefusedException e) {
            Path file = loaded.file()
                    .filter(any -> e.stopCause() == StopCause.BAD_CONFIG)
                    .orElse(config.storage().dataDir());
            ExitLog.write(e.stopCause(), file, e.dataOwner());
            return failStartup(err, "refused to start: " + e.getMessage());
        } catch (IOException | RuntimeException e) {
            StopSignal stop = stopRequest.get();
            if (stop != null) {
                return reportExit(err, stop.startupAbortedMessage(e), stop.exitCode());
            }
            LOG.debug("start failed", e);
            ExitLog.write(
                    ExitLog.causeOf(e, StopCause.UNKNOWN), config.storage().dataDir());
            return failStartup(
                    err,
                    "cannot start: "
                            + UnresolvedAddressDiagnostics.explain(config, e).orElse(reason(e)));
        } catch (InterruptedException e) {
            // Only the signal handler interrupts this thread.
            StopSignal stop = stopRequest.get();
            return reportExit(err, stop.startupAbortedMessage(), stop.exitCode());
        } finally {
            historyRecorder.endAttempt();
        }
        if (stopRequest.get() != null) {
            // Startup completed because the signal found nothing to interrupt.
            beginShutdown(agent);
        } else {
            DaemonThreads.start("raftkv-ready", supervisor::notifyReady);
        }
        return RUNNING;
    }

    /**
     * Performs the training run. Must be called after {@link #run}.
     *
     * @return the exit code
     */
    int runTraining(AgentTrainingScope agentTrainingScope, PrintWriter err) {
        try {
            new TrainingRun(config.storage().dataDir().resolve("cluster"), build, fatalHandler)
                    .run(agent, agentTrainingScope);
            return AgentExitCode.OK.value();
        } catch (IOException | InterruptedException | InvalidConfigException | StartRefusedException e) {
            return reportExit(err, "raftkv-agent: the warm-up run failed: " + reason(e), AgentExitCode.FAILURE);
        }
    }

    /** Describes a failure, including JDK exceptions whose message is only a path. */
    private static String reason(Exception failure) {
        if (failure instanceof AccessDeniedException denied && denied.getReason() == null) {
            return "permission denied: " + denied.getFile();
        }
        boolean onlyPath = failure instanceof FileSystemException file && file.getReason() == null;
        return failure.getMessage() == null || onlyPath ? failure.toString() : failure.getMessage();
    }

    private int failStartup(PrintWriter err, String reason) {
        historyRecorder.recordStartFailure(AgentExitCode.FAILURE, reason);
        return reportExit(err, "raftkv-agent: " + reason, AgentExitCode.FAILURE);
    }

    /**
     * Stops logging and prints the reason. Components that have started run until the JVM exits and would otherwise log
     * after it.
     */
    private static int reportExit(PrintWriter err, String reason, AgentExitCode exitCode) {
        LogSetup.stop();
        err.println(reason);
        return exitCode.value();
    }

    private void monitorStartup() {
        StartupTimeoutExtender start = new StartupTimeoutExtender(supervisor::extendStartTimeout);
        Uninterruptibles.sleepUninterruptibly(StartupTimeoutExtender.CHECK_INTERVAL);
        while (agent == null) {
            start.checkProgress();
            Uninterruptibles.sleepUninterruptibly(StartupTimeoutExtender.CHECK_INTERVAL);
        }
    }

    /** Shuts down gracefully on the first signal, and halts on a second signal or on timeout. */
    private void onStopSignal(StopSignal signal) {
        if (!stopRequest.compareAndSet(null, signal)) {
            if (signal == StopSignal.HUP) {
                // Closing a terminal often sends two SIGHUPs.
                return;
            }
            FatalExit.logAndHalt(
                    () -> LOG.warn("stopping immediately after a second signal reason=\"{}\"", signal.description()),
                    AgentExitCode.TERMINATED);
        }
        DaemonThreads.start("raftkv-stop-limit", () -> {
            Uninterruptibles.sleepUninterruptibly(STOP_TIMEOUT);
            FatalExit.logAndHalt(
                    () -> LOG.warn(
                            "shutdown timed out after {} s, stopping immediately reason=\"{}\"",
                            STOP_TIMEOUT.toSeconds(),
                            signal.description()),
                    AgentExitCode.TERMINATED);
        });
        // This method sets the request and then reads the agent; run() sets the agent and then reads the request. At
        // least one sees the other's write.
        Agent running = agent;
        if (running == null) {
            startupThread.interrupt();
        } else {
            beginShutdown(running);
        }
    }

    private void beginShutdown(Agent running) {
        if (shuttingDown.compareAndSet(false, true)) {
            // Do not inherit the signal thread's daemon status: the process must wait for this thread after all others
            // have ended.
            Thread stopping = new Thread(() -> stop(running), "raftkv-stop");
            stopping.setDaemon(false);
            stopping.start();
        }
    }

    private void stop(Agent running) {
        StopSignal signal = stopRequest.get();
        LOG.info("agent stopping reason=\"{}\"", signal.description());
        supervisor.stopping();
        running.stop(signal.description(), STOP_TIMEOUT.dividedBy(2));
        FatalExit.logAndHalt(() -> LOG.info("agent stopped reason=\"{}\"", signal.description()), signal.exitCode());
    }

    /**
     * Extends systemd's start timeout as long as startup makes progress. Reading an entire restored copy or replaying a
     * long log can exceed that timeout.
     */
    static final class StartupTimeoutExtender {
        static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
        /** Long enough for several checks. */
        static final Duration EXTENSION = Duration.ofMinutes(5);

        private static final Path COUNTERS = Path.of("/proc/self/io");
        private static final String BYTES_READ = "rchar:";
        /** The minimum bytes read per minute that count as progress. Even the slowest working disk reads more. */
        private static final long BYTES_MIN = 16L << 20;

        private final Path counters;
        private final Consumer<Duration> extension;
        private long previousBytesRead;

        StartupTimeoutExtender(Consumer<Duration> extension) {
            this(COUNTERS, extension);
        }

        /** @param counters as in proc(5), {@code /proc/pid/io} */
        StartupTimeoutExtender(Path counters, Consumer<Duration> extension) {
            this.counters = counters;
            this.extension = extension;
        }

        /** Extends the timeout if startup has progressed. Must be called every {@link #CHECK_INTERVAL}. */
        void checkProgress() {
            long current = bytesRead();
            if (current - previousBytesRead >= BYTES_MIN) {
                extension.accept(EXTENSION);
            }
            previousBytesRead = current;
        }

        private long bytesRead() {
            try {
                return Files.readAllLines(counters).stream()
                        .filter(line -> line.startsWith(BYTES_READ))
                        .mapToLong(line -> Long.parseLong(
                                line.substring(BYTES_READ.length()).strip()))
                        .findFirst()
                        .orElse(previousBytesRead);
            } catch (IOException unreadable) {
                return previousBytesRead;
            }
        }
    }
}
