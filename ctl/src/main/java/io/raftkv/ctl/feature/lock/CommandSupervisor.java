package io.raftkv.ctl.feature.lock;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.ChildCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** One run of a command under a lock. It is over when no process of the command is left. */
final class CommandSupervisor {
    static final String KEY_VARIABLE = "RAFTKV_LOCK_KEY";
    static final String FENCING_TOKEN_VARIABLE = "RAFTKV_LOCK_FENCE";

    private static final int KILLED = SignalInterceptor.STATUS_BASE + 9;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    /** For what is left behind to end by itself, such as the {@code tee} that writes the command's log. */
    private static final Duration TERMINATE_DELAY = Duration.ofMillis(500);

    private static final Duration KILL_DELAY = Duration.ofSeconds(5);
    private static final Duration KILL_INTERVAL = Duration.ofSeconds(1);

    private final ChildCommand command;
    private final HeldLock lock;
    private final SignalInterceptor signalInterceptor;
    private final Output output;
    private final LockWatchdog lockWatchdog;
    private final Process process;
    private final ProcessTree processTree;
    /** Why the command was told to end, if it was. */
    private String stopReason;

    private boolean killed;
    private boolean signaled;

    /** Starts it. */
    CommandSupervisor(
            ChildCommand command,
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
     * Waits until it is over.
     *
     * @return the command's exit status
     * @throws CtlException if it was stopped for the sake of the lock, whatever its status: it may not have done its work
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
                    "check how far the command got before you run it again; raftkvctl runbook show lock");
        }
        return process.exitValue();
    }

    /** Does what the lock and the signals ask for at this moment. */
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

    /** What cannot be killed, because it is another user's or waits for a disk, keeps the lock. @return whether all has ended */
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

    /** @return who is left after that time */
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
