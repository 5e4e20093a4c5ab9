package io.raftkv.ctl.feature.kv.watch;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.cli.ExternalCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Runs the user's command for {@code kv watch}. Runs are serialized on a dedicated thread, so that a slow command does
 * not block the watch.
 */
final class WatchCommandRunner implements AutoCloseable {
    static final String REVISION_VARIABLE = "RAFTKVCTL_REVISION";

    private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(1);
    private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);

    private final Invocation invocation;
    private final ExternalCommand command;
    /** The latest revision for which no run has started. */
    private final BlockingQueue<Long> pendingRevision = new LinkedBlockingQueue<>(1);

    private final InterruptHook interruptHook;
    private Thread thread;
    private Process running;
    private boolean stopped;

    WatchCommandRunner(Invocation invocation, ExternalCommand command) {
        this.invocation = invocation;
        this.command = command;
        this.interruptHook = InterruptHook.run(this::stop);
    }

    /** @throws CtlException if the program does not exist */
    void begin(long revision) {
        start(revision);
        thread = DaemonThreads.start("reaction", () -> runLoop(revision));
    }

    /** Schedules a run. Must be called from the thread that called {@link #begin}. */
    void requestRun(long revision) {
        pendingRevision.clear();
        pendingRevision.add(revision);
    }

    /**
     * Runs the command after each change. A failed run is retried, because it may have hit an outage and the next
     * change may be weeks away.
     */
    private void runLoop(long first) {
        try {
            long revision = first;
            Optional<String> problem = awaitExit();
            Duration backoff = INITIAL_BACKOFF;
            while (true) {
                if (problem.isEmpty()) {
                    backoff = INITIAL_BACKOFF;
                    revision = pendingRevision.take();
                } else {
                    warn(problem.get() + "; retrying in " + HumanDuration.format(backoff));
                    revision = Objects.requireNonNullElse(
                            pendingRevision.poll(backoff.toMillis(), TimeUnit.MILLISECONDS), revision);
                    backoff = Collections.min(List.of(backoff.multipliedBy(2), MAX_BACKOFF));
                }
                problem = run(revision);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** @return the failure message, or empty on success */
    private Optional<String> run(long revision) throws InterruptedException {
        try {
            start(revision);
            return awaitExit();
        } catch (CtlException e) { // the program may be in the middle of an update
            return Optional.of(e.getMessage());
        }
    }

    private synchronized void start(long revision) {
        if (!stopped) {
            running = command.start(List.of(), Map.of(REVISION_VARIABLE, Long.toString(revision)));
        }
    }

    private Optional<String> awaitExit() throws InterruptedException {
        int code = running.waitFor();
        return code == 0 ? Optional.empty() : Optional.of(command.name() + " exited with code " + code);
    }

    private synchronized void warn(String line) {
        if (!stopped) {
            invocation.warn(line);
        }
    }

    /** Terminates the running command, so that it does not outlive the watch. */
    private synchronized void stop() {
        stopped = true;
        if (running != null) {
            List<ProcessHandle> children = running.descendants().toList();
            running.destroy();
            children.forEach(ProcessHandle::destroy);
        }
    }

    @Override
    public void close() {
        interruptHook.close();
        stop();
        if (thread != null) {
            thread.interrupt();
        }
    }
}
