package io.raftkv.main;

import io.raftkv.api.AgentExitCode;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.raft.EngineHangsException;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.util.ThreadDump;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the process at once when its log, its state or an invariant has failed. It answers nobody any more and closes
 * nothing, exactly like a power cut. What it acknowledged is on disk; what it did not acknowledge, it must not touch.
 */
final class FatalErrorHandler implements Consumer<Throwable> {
    private static final Logger log = LoggerFactory.getLogger(FatalErrorHandler.class);
    private static final int FRAMES = 4;

    /** What has failed, in how far that matters to whoever finds the process gone. */
    private enum FailureKind {
        DISK(
                AgentExitCode.FATAL,
                "check the disk that holds the data directory (dmesg, df, mount). When the disk works"
                        + " again, start the node: acknowledged writes are in its log. If it does not start, it"
                        + " logs the reason"),
        HANG(
                AgentExitCode.HUNG,
                "start the node again, and keep this log: the thread dump at its end shows why the agent hung"),
        BUG(AgentExitCode.FATAL, "start the node again, and keep this log: it shows a bug in raftkv-agent");

        private final AgentExitCode exitCode;
        private final String remedy;

        FailureKind(AgentExitCode exitCode, String remedy) {
            this.exitCode = exitCode;
            this.remedy = remedy;
        }

        static FailureKind of(Throwable failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof IOException || cause instanceof KeySpaceException) {
                    return DISK;
                }
            }
            return failure instanceof EngineHangsException ? HANG : BUG;
        }
    }

    /** The longest wait for the log line with the reason. If nobody reads the log, the process ends without it. */
    private static final long LOG_WAIT_MILLIS = 1_000;
    /** The same for the thread that writes it, and maybe a line about each thread, on a machine that has much to do. */
    private static final long REPORT_TIMEOUT_MILLIS = 10_000;

    private final Path dataDirectory;
    private final HistoryRecorder historyRecorder;
    private final IntConsumer halt;
    private final AtomicBoolean triggered = new AtomicBoolean();
    private final CountDownLatch reported = new CountDownLatch(1);

    FatalErrorHandler(Path dataDirectory, HistoryRecorder historyRecorder) {
        this(dataDirectory, historyRecorder, Runtime.getRuntime()::halt);
    }

    /** @param halt ends the process with an exit code */
    FatalErrorHandler(Path dataDirectory, HistoryRecorder historyRecorder, IntConsumer halt) {
        this.historyRecorder = historyRecorder;
        this.dataDirectory = dataDirectory;
        this.halt = halt;
    }

    /**
     * One failure often reaches several threads. The first one logs it, and none of them ends the process before that.
     */
    @Override
    public void accept(Throwable cause) {
        FailureKind kind = FailureKind.of(cause);
        if (triggered.compareAndSet(false, true)) {
            // On a thread of its own: this one may hold what the log needs, or nobody may read the log any more.
            FatalExit.logAndHalt(() -> report(kind, cause), REPORT_TIMEOUT_MILLIS, kind.exitCode, halt);
        } else {
            awaitReport();
            halt.accept(kind.exitCode.value());
        }
    }

    private void report(FailureKind kind, Throwable cause) {
        try {
            historyRecorder.recordFailure(
                    kind.exitCode, describe(cause)); // first, so that the reason is the last line of the log
            if (kind == FailureKind.HANG) {
                ThreadDump.capture().forEach(log::error);
            }
            log.error(
                    "fatal error, the agent stops now error=\"{}\" remedy=\"{}\" at=\"{}\"",
                    describe(cause),
                    kind.remedy,
                    topFrames(cause));
            switch (kind) {
                case DISK -> FailureMarker.ofDisk(dataDirectory).record(describe(cause));
                case HANG -> FailureMarker.hang(dataDirectory).record(describe(cause));
                case BUG -> {} // no metric tells of it
            }
        } finally {
            reported.countDown();
        }
    }

    private void awaitReport() {
        try {
            reported.await(LOG_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The chain of causes, as long as each one adds something to the one before it. */
    private static String describe(Throwable failure) {
        StringBuilder text = new StringBuilder(failure.toString());
        for (Throwable cause = failure.getCause();
                cause != null && text.indexOf(String.valueOf(cause.getMessage())) < 0;
                cause = cause.getCause()) {
            text.append(", caused by ").append(cause);
        }
        return text.toString();
    }

    private static String topFrames(Throwable cause) {
        return Arrays.stream(cause.getStackTrace())
                .limit(FRAMES)
                .map(StackTraceElement::toString)
                .collect(Collectors.joining(" < "));
    }
}
