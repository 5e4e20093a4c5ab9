package io.raftkv.main;

import io.raftkv.api.AgentExitCode;
import io.raftkv.util.DaemonThreads;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Logs a final line with the reason and halts the process. */
final class FatalExit {
    /** If log output is blocked for this long, the process halts without the line. */
    static final long LOG_TIMEOUT_MILLIS = 1_000;

    private FatalExit() {}

    /** @param logReason writes the line */
    static void logAndHalt(Runnable logReason, AgentExitCode exitCode) {
        logAndHalt(logReason, LOG_TIMEOUT_MILLIS, exitCode, Runtime.getRuntime()::halt);
    }

    static void logAndHalt(Runnable logReason, long timeoutMillis, AgentExitCode exitCode, IntConsumer halt) {
        Thread logThread = DaemonThreads.create("raftkv-last-line", logReason);
        try {
            logThread.start();
            joinUninterruptibly(logThread, timeoutMillis);
        } finally {
            halt.accept(exitCode.value()); // even if no thread could be started
        }
    }

    /** Waits even if this thread is interrupted, since the interrupt may be the reason for the exit. */
    private static void joinUninterruptibly(Thread logThread, long timeoutMillis) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (logThread.isAlive() && System.nanoTime() - deadlineNanos < 0) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(logThread, deadlineNanos - System.nanoTime());
            } catch (InterruptedException e) {
                // The process is about to halt, so the interrupt can be ignored.
            }
        }
    }
}
