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

/** However the process ends, its last line says why. {@code SingleNodeIT} shows it of real processes. */
final class FatalExitTest {
    private static final String ASKED = "stopped during startup because it received SIGTERM";

    private final List<String> events = new CopyOnWriteArrayList<>();

    /** As the engine's server fails, whose thread the signal interrupts while it opens its port. */
    @Test
    void shouldNotReportPortConflictForInterruptedStartup() {
        Exception port = new IOException(
                "cannot listen for Raft on 10.0.0.1:7000: is the port already in use?",
                new IllegalStateException("Failed to start the Server!", new InterruptedException()));

        assertThat(StopSignal.TERM.startupAbortedMessage(port)).contains(ASKED).doesNotContain("port already in use");
        assertThat(StopSignal.TERM.startupAbortedMessage(new ClosedByInterruptException()))
                .endsWith("kill)");
    }

    @Test
    void shouldReportDiskFailureDuringInterruptedStartup() {
        assertThat(StopSignal.TERM.startupAbortedMessage(new IOException("No space left on device")))
                .contains(ASKED, "startup had also failed", "No space left on device");
    }

    @Test
    void shouldHaltAfterLoggingExitReason() {
        FatalExit.logAndHalt(() -> events.add("line"), AgentExitCode.FATAL, code -> events.add("exit " + code));

        assertThat(events).containsExactly("line", "exit 70");
    }

    /** An interruption closes files, and so it can be what has failed. */
    @Test
    void shouldLogExitReasonFromInterruptedThread() {
        Thread.currentThread().interrupt();
        try {
            FatalExit.logAndHalt(
                    () -> {
                        LockSupport.parkNanos(50_000_000); // long enough for a thread that does not wait
                        events.add("line");
                    },
                    AgentExitCode.FATAL,
                    code -> events.add("exit " + code));
        } finally {
            Thread.interrupted();
        }

        assertThat(events).containsExactly("line", "exit 70");
    }

    @Test
    void shouldHaltEvenIfLoggingBlocks() {
        CountDownLatch never = new CountDownLatch(1);
        FatalExit.logAndHalt(
                () -> {
                    try {
                        never.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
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
