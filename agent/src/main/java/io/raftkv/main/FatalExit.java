package io.raftkv.main;

import io.raftkv.api.AgentExitCode;
import io.raftkv.util.DaemonThreads;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Ends the process at once, with the reason as its last line. */
final class FatalExit {
    /** If nobody reads the log any more, the process ends without the line. */
    private static final long LOG_TIMEOUT_MILLIS = 1_000;

    private FatalExit() {}

    /** @param logReason writes the line */
    static void logAndHalt(Runnable logReason, AgentExitCode exitCode) {
        logAndHalt(logReason, exitCode, Runtime.getRuntime()::halt);
    }

    static void logAndHalt(Runnable logReason, AgentExitCode exitCode, IntConsumer halt) {
        logAndHalt(logReason, LOG_TIMEOUT_MILLIS, exitCode, halt);
    }

    static void logAndHalt(Runnable logReason, long timeoutMillis, AgentExitCode exitCode, IntConsumer halt) {
        Thread logThread = DaemonThreads.create("raftkv-last-line", logReason);
        try {
            logThread.start();
            joinUninterruptibly(logThread, timeoutMillis);
        } finally {
            halt.accept(exitCode.value()); // also if there is no room for another thread
        }
    }

    /** Also on a thread that was interrupted: that may be the very reason for which the process ends. */
    private static void joinUninterruptibly(Thread logThread, long timeoutMillis) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (logThread.isAlive() && System.nanoTime() - deadlineNanos < 0) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(logThread, deadlineNanos - System.nanoTime());
            } catch (InterruptedException e) {
                // The process ends in a moment, so nobody misses it.
            }
        }
    }
}
