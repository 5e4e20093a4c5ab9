package io.raftkv.ctl.feature.lock;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.ExternalCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Supervises one run of a command under a lock, until all of the command's processes have exited. */
final class CommandSupervisor {
    static final String KEY_VARIABLE = "RAFTKV_LOCK_KEY";
    static final String FENCING_TOKEN_VARIABLE = "RAFTKV_LOCK_FENCE";

    private static final int KILLED = SignalInterceptor.STATUS_BASE + 9;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    /** The grace period for leftover processes, such as a {@code tee} that writes the command's log. */
    private static final Duration TERMINATE_DELAY = Duration.ofMillis(500);

    private static final Duration KILL_DELAY = Duration.ofSeconds(5);
    private static final Duration KILL_INTERVAL = Duration.ofSeconds(1);

    private final ExternalCommand command;
    private final HeldLock lock;
    private final SignalInterceptor signalInterceptor;
    private final Output output;
    private final LockWatchdog lockWatchdog;
    private final Process process;
    private final ProcessTree processTree;
    /** The reason for stopping the command, or {@code null} if it was not stopped. */
    private String stopReason;

    private boolean killed;
    private boolean signaled;

    /** Starts the command. */
    CommandSupervisor(
            ExternalCommand command,
            DetachedShell shell,
            HeldLock lock,
            SignalInterceptor signalInterceptor,
            Output output)
            throws IOException {
        this.command = command;
        this.lock = lock;
        this.signalInterceptor = signalInterceptor;
        this.output = output;
        String mark = UUID.randomUUID().toString();
        String marks = (System.getenv().getOrDefault(ProcessTree.MARKER_VARIABLE, "") + " " + mark).strip();
        this.lockWatchdog = new LockWatchdog(shell, mark);
        this.process = command.start(
                lockWatchdog.gate(),
                Map.of(
                        KEY_VARIABLE,
                        lock.key(),
                        FENCING_TOKEN_VARIABLE,
                        Long.toString(lock.fencingToken()),
                        ProcessTree.MARKER_VARIABLE,
                        marks));
        this.processTree = new ProcessTree(shell, process.pid(), mark);
    }

    /**
     * Waits for the command and its descendants to exit.
     *
     * @return the command's exit status
     * @throws CtlException if the command was stopped because of the lock, regardless of its exit status, since its
     *     work may be incomplete
     */
    int await() throws IOException, InterruptedException {
        boolean allExited = false;
        Optional<String> stopped;
        try {
            do {
                checkLockAndSignals();
            } while (!process.waitFor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
            stopped = Optional.ofNullable(stopReason);
            allExited = stopRemainingProcesses();
        } finally {
            lockWatchdog.shutdown();
            if (!allExited) {
                process.destroyForcibly();
                lock.abandon();
            }
        }
        if (stopped.isEmpty() && lockWatchdog.hasFired() && process.exitValue() == KILLED) {
            stopped = Optional.of("it was not renewed in time, because this process or its host was paused");
        }
        if (stopped.isPresent()) {
            throw new CtlException(
                    ExitCode.LOCKED,
                    command.name() + " was stopped, because the lock " + lock.key() + " was lost: " + stopped.get(),
                    "check how far the command got before you run it again, and whether the cluster is healthy and your token is valid; raftkvctl runbook show lock");
        }
        if (!allExited && process.exitValue() == 0) {
            throw new CtlException(ExitCode.PARTIAL, command.name() + " succeeded, but its processes outlive the lock");
        }
        return process.exitValue();
    }

    /**
     * Stops the command if the lock is lost or at risk, updates the watchdog's deadline, and forwards pending signals.
     */
    private void checkLockAndSignals() throws IOException, InterruptedException {
        Optional<String> loss = lock.lossReason();
        Optional<String> reason = loss.or(lock::terminationReason);
        if (loss.isPresent() && !killed) {
            killed = true;
            processTree.kill();
        } else if (reason.isPresent() && stopReason == null) {
            processTree.terminate();
        }
        if (stopReason == null) {
            stopReason = reason.orElse(null);
        }
        if (!killed) {
            lockWatchdog.allowUntil(processTree, lock.safeUntilNanos());
        }
        for (Optional<String> signal = signalInterceptor.next();
                signal.isPresent();
                signal = signalInterceptor.next()) {
            if (signal.get().equals(SignalInterceptor.SUSPEND)) {
                output.warn("a command that holds a lock cannot be suspended; press Ctrl-C to stop it");
            } else {
                signaled |= !signal.get().equals(SignalInterceptor.RESIZE);
                processTree.forwardSignal(signal.get());
            }
        }
    }

    /**
     * Stops leftover processes. The lock stays held while a process cannot be killed because it belongs to another user
     * or is blocked on disk I/O.
     *
     * @return whether all processes have exited
     */
    private boolean stopRemainingProcesses() throws IOException, InterruptedException {
        List<String> remaining = awaitAllExited(TERMINATE_DELAY);
        if (remaining.isEmpty()) {
            return true;
        }
        if (stopReason == null) {
            output.warnUnlessQuiet(
                    "stopping processes that " + command.name() + " left running: pid " + String.join(", ", remaining));
            processTree.terminate();
        }
        remaining = awaitAllExited(KILL_DELAY);
        signaled = false;
        for (boolean warned = false; !remaining.isEmpty(); warned = true) {
            processTree.kill();
            remaining = awaitAllExited(KILL_INTERVAL);
            if (!remaining.isEmpty() && (killed || signaled)) {
                output.warn("pid " + String.join(", ", remaining)
                        + " cannot be killed and is still running without the lock");
                return false;
            }
            if (!remaining.isEmpty() && !warned) {
                output.warn("pid " + String.join(", ", remaining)
                        + " cannot be killed; the lock is held until the process exits");
            }
        }
        return true;
    }

    /** @return the PIDs that remain after the timeout */
    private List<String> awaitAllExited(Duration time) throws IOException, InterruptedException {
        Deadline deadline = Deadline.in(time);
        List<String> remaining = processTree.members();
        while (!remaining.isEmpty() && !deadline.isExpired()) {
            deadline.pause(POLL_INTERVAL);
            checkLockAndSignals();
            remaining = processTree.members();
        }
        return remaining;
    }
}
