package io.raftkv.main;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.StopCause;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.node.fencing.FenceLiftedException;
import io.raftkv.raft.EngineHangsException;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.util.ThreadDumper;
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
 * Halts the process when the log, the state or an invariant fails. As in a power failure, no further responses are sent
 * and nothing is closed. Acknowledged writes are already on disk, and unacknowledged data must not be touched.
 */
final class FatalErrorHandler implements Consumer<Throwable> {
    private static final Logger LOG = LoggerFactory.getLogger(FatalErrorHandler.class);
    private static final int FRAMES = 4;

    /** The category of a failure, which determines the exit code and remedy. */
    private enum FailureKind {
        DISK(
                StopCause.DISK_FAILED,
                AgentExitCode.FATAL,
                "check the disk that holds the data directory (dmesg, df, mount). When the disk works"
                        + " again, start the node: acknowledged writes are in its log. If it does not start, it"
                        + " logs the reason"),
        HANG(
                StopCause.HUNG,
                AgentExitCode.HUNG,
                "start the node again, and keep this log: the thread dump at its end shows why the agent hung"),
        FENCE_LIFTED(StopCause.STOPPED, AgentExitCode.HUNG, "start the node again, unless its supervisor does"),
        BUG(
                StopCause.BUG,
                AgentExitCode.FATAL,
                "start the node again, and keep this log: it shows a bug in raftkv-agent");

        private final StopCause stopCause;
        private final AgentExitCode exitCode;
        private final String remedy;

        FailureKind(StopCause stopCause, AgentExitCode exitCode, String remedy) {
            this.stopCause = stopCause;
            this.exitCode = exitCode;
            this.remedy = remedy;
        }

        static FailureKind of(Throwable failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof IOException || cause instanceof KeySpaceException) {
                    return DISK;
                }
            }
            if (failure instanceof FenceLiftedException) {
                return FENCE_LIFTED;
            }
            return failure instanceof EngineHangsException ? HANG : BUG;
        }
    }

    /** The maximum wait for the reason to be logged. If log output is blocked, the process exits without it. */
    private static final long LOG_WAIT_MILLIS = 1_000;
    /** The maximum wait for the reporting thread, which may need to log a thread dump on a busy machine. */
    private static final long REPORT_TIMEOUT_MILLIS = 10_000;

    private final Path dataDirectory;
    private final HistoryRecorder historyRecorder;
    private final IntConsumer halt;
    private final AtomicBoolean triggered = new AtomicBoolean();
    private final CountDownLatch reported = new CountDownLatch(1);

    FatalErrorHandler(Path dataDirectory, HistoryRecorder historyRecorder) {
        this(dataDirectory, historyRecorder, Runtime.getRuntime()::halt);
    }

    /** @param halt terminates the process with an exit code */
    FatalErrorHandler(Path dataDirectory, HistoryRecorder historyRecorder, IntConsumer halt) {
        this.historyRecorder = historyRecorder;
        this.dataDirectory = dataDirectory;
        this.halt = halt;
    }

    /**
     * Logs the failure and halts. If several threads see the failure, the first logs it and the others wait before
     * halting.
     */
    @Override
    public void accept(Throwable cause) {
        FailureKind kind = FailureKind.of(cause);
        if (triggered.compareAndSet(false, true)) {
            // Log from a separate thread, because this thread may hold a lock that logging needs, or log output may be
            // blocked.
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
                ThreadDumper.capture().forEach(LOG::error);
            }
            ExitLog.write(ExitLog.causeOf(cause, kind.stopCause), dataDirectory);
            LOG.error(
                    "fatal error, the agent stops now error=\"{}\" remedy=\"{}\" at=\"{}\"",
                    describe(cause),
                    kind.remedy,
                    topFrames(cause));
            switch (kind) {
                case DISK -> FailureMarker.ofDisk(dataDirectory).record(describe(cause));
                case HANG -> FailureMarker.hang(dataDirectory).record(describe(cause));
                case BUG, FENCE_LIFTED -> {} // no metric reports these kinds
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

    /** Formats the chain of causes, stopping at the first cause that adds no information. */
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
