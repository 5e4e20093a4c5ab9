package io.raftkv.ctl.feature.lock;

import io.raftkv.ctl.base.host.LiveProcessState;
import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.base.host.ShellScript;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs a watchdog process that kills a {@link ProcessTree} when raftkvctl cannot: immediately if raftkvctl dies, or at
 * the safety deadline if it is suspended. The watchdog is outside the process tree, so signals that stop the command do
 * not stop it.
 */
final class LockWatchdog {
    private static final int EXIT_DEADLINE_EXCEEDED = 3;
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);
    private static final long NANOS_PER_HUNDREDTH = 10_000_000;

    private static final String SCRIPT = ShellScript.load("lock-watchdog.sh");

    /**
     * Executes the command once the watchdog has confirmed on its stdout that it tracks this process. If the watchdog
     * exits first, the command never runs.
     */
    private static final String GATE = "(read -r go <\"/proc/$1/fd/1\") || exit 125; shift; exec \"$@\"";

    private final DetachedShell shell;
    private final String mark;
    private Process process;
    private long sentDeadlineNanos;

    LockWatchdog(DetachedShell shell, String mark) throws IOException {
        this.shell = shell;
        this.mark = mark;
        this.process = start();
    }

    private Process start() throws IOException {
        return shell.builder(SCRIPT, "lock-guard", mark).start();
    }

    /** Returns a command line that executes its further arguments after the first call of {@link #allowUntil}. */
    List<String> gate() {
        return shell.commandLine(GATE, "lock", List.of(Long.toString(process.pid())));
    }

    /**
     * Allows the process tree to run until the deadline. Replaces the watchdog process if it was killed or stopped.
     *
     * @param untilNanos the deadline, as a {@link System#nanoTime} value
     */
    void allowUntil(ProcessTree processTree, long untilNanos) throws IOException {
        if (hasFired()) {
            return;
        }
        if (!isRunning()) {
            if (!killAndCheckFired()) {
                process = start();
                sendDeadline(processTree, untilNanos);
            }
        } else if (untilNanos != sentDeadlineNanos) {
            sendDeadline(processTree, untilNanos);
        }
    }

    private boolean isRunning() throws IOException {
        Optional<ProcessIdentity> identity = ProcessIdentity.of(process.pid());
        return process.isAlive()
                && identity.isPresent()
                && identity.get().state().equals(Optional.of(LiveProcessState.RUNNING));
    }

    private boolean killAndCheckFired() {
        process.destroyForcibly().onExit().join();
        return hasFired();
    }

    private void sendDeadline(ProcessTree processTree, long untilNanos) throws IOException {
        // Read the clocks in this order so that a pause between the reads can only move the deadline earlier.
        String uptime = Files.readString(DetachedShell.UPTIME);
        long left = Math.floorDiv(untilNanos - System.nanoTime(), NANOS_PER_HUNDREDTH);
        long limit = Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", "")) + left;
        try {
            process.getOutputStream()
                    .write((processTree.leader() + " " + limit + "\n").getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().flush();
            sentDeadlineNanos = untilNanos;
        } catch (IOException justExited) {
            sentDeadlineNanos = 0; // the next call detects the cause
        }
    }

    /** Returns whether the watchdog killed the process tree because the deadline passed. */
    boolean hasFired() {
        return !process.isAlive() && process.exitValue() == EXIT_DEADLINE_EXCEEDED;
    }

    /** Makes the watchdog kill any remaining processes and exit. */
    void shutdown() throws InterruptedException {
        try {
            process.getOutputStream().close();
        } catch (IOException alreadyExited) {
            // The watchdog has already exited with unread input.
        }
        if (!process.waitFor(EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            process.destroyForcibly();
        }
    }
}
