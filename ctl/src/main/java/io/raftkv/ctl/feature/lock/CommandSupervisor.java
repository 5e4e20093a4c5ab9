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
    static final String KEY = "RAFTKV_LOCK_KEY";
    static final String FENCE = "RAFTKV_LOCK_FENCE";

    private static final int KILLED = SignalInterceptor.STATUS_BASE + 9;
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(50);
    /** For what is left behind to end by itself, such as the {@code tee} that writes the command's log. */
    private static final Duration BEFORE_TERMINATING = Duration.ofMillis(500);

    private static final Duration BEFORE_KILLING = Duration.ofSeconds(5);
    private static final Duration BETWEEN_KILLS = Duration.ofSeconds(1);

    private final ChildCommand command;
    private final HeldLock lock;
    private final SignalInterceptor signals;
    private final Output output;
    private final LockWatchdog guard;
    private final Process process;
    private final ProcessTree family;
    /** Why the command was told to end, if it was. */
    private String stoppedBecause;

    private boolean killed;
    private boolean signalled;

    /** Starts it. */
    CommandSupervisor(
            ChildCommand command, DetachedShell shell, HeldLock lock, SignalInterceptor signals, Output output)
            throws IOException {
        this.command = command;
        this.lock = lock;
        this.signals = signals;
        this.output = output;
        String mark = UUID.randomUUID().toString();
        String marks = (System.getenv().getOrDefault(ProcessTree.MARKS, "") + " " + mark).strip();
        this.guard = new LockWatchdog(shell, mark);
        this.process = command.start(
                guard.gate(), Map.of(KEY, lock.key(), FENCE, Long.toString(lock.fence()), ProcessTree.MARKS, marks));
        this.family = new ProcessTree(shell, process.pid(), mark);
    }

    /**
     * Waits until it is over.
     *
     * @return the command's exit status
     * @throws CtlException if it was stopped for the sake of the lock, whatever its status: it may not have done its work
     */
    int await() throws IOException, InterruptedException {
        boolean nobodyLeft = false;
        Optional<String> stopped;
        try {
            do {
                attend();
            } while (!process.waitFor(BETWEEN_LOOKS.toMillis(), TimeUnit.MILLISECONDS));
            stopped = Optional.ofNullable(stoppedBecause);
            nobodyLeft = endTheRest();
        } finally {
            guard.dismiss();
            if (!nobodyLeft) {
                process.destroyForcibly();
                lock.abandon();
            }
        }
        if (stopped.isEmpty() && guard.hasStruck() && process.exitValue() == KILLED) {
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
    private void attend() throws IOException, InterruptedException {
        Optional<String> loss = lock.loss();
        Optional<String> reason = loss.or(lock::doubt);
        if (loss.isPresent() && !killed) {
            killed = true;
            family.kill();
        } else if (reason.isPresent() && stoppedBecause == null) {
            family.terminate();
        }
        if (stoppedBecause == null) {
            stoppedBecause = reason.orElse(null);
        }
        if (!killed) {
            guard.allow(family, lock.safeUntilNanos());
        }
        for (Optional<String> signal = signals.next(); signal.isPresent(); signal = signals.next()) {
            if (signal.get().equals(SignalInterceptor.SUSPEND)) {
                output.warn("a command that holds a lock cannot be suspended; press Ctrl-C to stop it");
            } else {
                signalled |= !signal.get().equals(SignalInterceptor.RESIZE);
                family.pass(signal.get());
            }
        }
    }

    /** What cannot be killed, because it is another user's or waits for a disk, keeps the lock. @return whether all has ended */
    private boolean endTheRest() throws IOException, InterruptedException {
        List<String> left = awaitNobody(BEFORE_TERMINATING);
        if (left.isEmpty()) {
            return true;
        }
        if (stoppedBecause == null) {
            output.remark(
                    "stopping processes that " + command.name() + " left running: pid " + String.join(", ", left));
            family.terminate();
        }
        left = awaitNobody(BEFORE_KILLING);
        signalled = false;
        for (boolean told = false; !left.isEmpty(); told = true) {
            family.kill();
            left = awaitNobody(BETWEEN_KILLS);
            if (!left.isEmpty() && (killed || signalled)) {
                output.warn(
                        "pid " + String.join(", ", left) + " cannot be killed and is still running without the lock");
                return false;
            }
            if (!left.isEmpty() && !told) {
                output.warn("pid " + String.join(", ", left)
                        + " cannot be killed; the lock is held until the process exits");
            }
        }
        return true;
    }

    /** @return who is left after that time */
    private List<String> awaitNobody(Duration time) throws IOException, InterruptedException {
        Deadline deadline = Deadline.in(time);
        List<String> left = family.members();
        while (!left.isEmpty() && !deadline.isOver()) {
            deadline.pause(BETWEEN_LOOKS);
            attend();
            left = family.members();
        }
        return left;
    }
}
