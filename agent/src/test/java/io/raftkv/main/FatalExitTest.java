package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import io.raftkv.api.AgentExitCode;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the last log line always states why the process exited. {@code SingleNodeIT} tests the same with real
 * processes.
 */
final class FatalExitTest {
    private static final String SIGTERM_MESSAGE = "stopped during startup because it received SIGTERM";

    private final List<String> events = new CopyOnWriteArrayList<>();

    /** The Raft engine throws this exception if a signal interrupts its thread while it binds its port. */
    @Test
    void shouldNotReportPortConflictForInterruptedStartup() {
        Exception bindFailure = new IOException(
                "cannot listen for Raft on 10.0.0.1:7000: is the port already in use?",
                new IllegalStateException("Failed to start the Server!", new InterruptedException()));

        assertThat(StopSignal.TERM.startupAbortedMessage(bindFailure))
                .contains(SIGTERM_MESSAGE)
                .doesNotContain("port already in use");
        assertThat(StopSignal.TERM.startupAbortedMessage(new ClosedByInterruptException()))
                .endsWith("kill)");
    }

    @Test
    void shouldReportDiskFailureDuringInterruptedStartup() {
        assertThat(StopSignal.TERM.startupAbortedMessage(new IOException("No space left on device")))
                .contains(SIGTERM_MESSAGE, "startup had also failed", "No space left on device");
    }

    @Test
    void shouldHaltAfterLoggingExitReason() {
        FatalExit.logAndHalt(
                () -> events.add("line"),
                FatalExit.LOG_TIMEOUT_MILLIS,
                AgentExitCode.FATAL,
                code -> events.add("exit " + code));

        assertThat(events).containsExactly("line", "exit 70");
    }

    /** An interrupt closes file channels, so the interrupt itself can be the cause of the fatal error. */
    @Test
    void shouldLogExitReasonFromInterruptedThread() {
        Thread.currentThread().interrupt();
        try {
            FatalExit.logAndHalt(
                    () -> {
                        LockSupport.parkNanos(50_000_000); // exposes a halt that does not wait
                        events.add("line");
                    },
                    FatalExit.LOG_TIMEOUT_MILLIS,
                    AgentExitCode.FATAL,
                    code -> events.add("exit " + code));
        } finally {
            Thread.interrupted();
        }

        assertThat(events).containsExactly("line", "exit 70");
    }

    @Test
    void shouldHaltEvenIfLoggingBlocks() {
        CountDownLatch neverReleased = new CountDownLatch(1);
        FatalExit.logAndHalt(
                () -> {
                    try {
                        neverReleased.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                FatalExit.LOG_TIMEOUT_MILLIS,
                AgentExitCode.FATAL,
                code -> events.add("exit " + code));

        assertThat(events).containsExactly("exit 70");
    }

    @ParameterizedTest
    @ValueSource(strings = {"debug", "info", "warn", "error"})
    void shouldLogExitReasonAtEveryLogLevel(String level) {
        LoggerContext context = new LoggerContext();
        LogSetup.apply("text", level, context);

        assertThat(context.getLogger(AgentProcess.class).isInfoEnabled()).isTrue();
    }
}
