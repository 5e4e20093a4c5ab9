package io.raftkv.main;

import io.raftkv.api.AgentExitCode;
import io.raftkv.util.DaemonThreads;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Ends the process at once, with the reason as its last line. */
final class FatalExit {
    /** If nobody reads the log any more, the process ends without the line. */
    private static final long MILLIS_MAX = 1_000;

    private FatalExit() {}

    /** @param reason writes the line */
    static void thenHalt(Runnable reason, AgentExitCode exitCode) {
        thenHalt(reason, exitCode, Runtime.getRuntime()::halt);
    }

    static void thenHalt(Runnable reason, AgentExitCode exitCode, IntConsumer halt) {
        thenHalt(reason, MILLIS_MAX, exitCode, halt);
    }

    static void thenHalt(Runnable reason, long millisMax, AgentExitCode exitCode, IntConsumer halt) {
        Thread line = DaemonThreads.of("raftkv-last-line", reason);
        try {
            line.start();
            await(line, millisMax);
        } finally {
            halt.accept(exitCode.value()); // also if there is no room for another thread
        }
    }

    /** Also on a thread that was interrupted: that may be the very reason for which the process ends. */
    private static void await(Thread line, long millisMax) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        while (line.isAlive() && System.nanoTime() - endNanos < 0) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(line, endNanos - System.nanoTime());
            } catch (InterruptedException e) {
                // The process ends in a moment, so nobody misses it.
            }
        }
    }
}
