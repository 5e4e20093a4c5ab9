package io.raftkv.main;

import com.google.common.base.Throwables;
import io.raftkv.api.AgentExitCode;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.function.Consumer;
import sun.misc.Signal;

/** A signal that stops the agent, with its exit code and log description. */
enum StopSignal {
    TERM(AgentExitCode.TERMINATED, "SIGTERM (sent by systemctl stop or kill)"),
    INT(AgentExitCode.INTERRUPTED, "SIGINT (Ctrl-C)"),
    HUP(AgentExitCode.TERMINAL_CLOSED, "SIGHUP (terminal closed)");

    private final AgentExitCode immediateExitCode;
    private final String description;

    StopSignal(AgentExitCode immediateExitCode, String description) {
        this.immediateExitCode = immediateExitCode;
        this.description = description;
    }

    /** Replaces the JVM's handlers, which exit without logging a reason. An ignored SIGHUP (nohup) stays ignored. */
    static void handle(Consumer<StopSignal> handler) {
        for (StopSignal signal : values()) {
            Signal.handle(new Signal(signal.name()), received -> handler.accept(signal));
        }
    }

    /** Describes the signal and its usual sender for the log. */
    String description() {
        return description;
    }

    /** Returns the exit code when this signal stops the process immediately. */
    AgentExitCode immediateExitCode() {
        return immediateExitCode;
    }

    /**
     * Returns the exit code after a graceful shutdown. SIGHUP keeps the JVM's code, so that systemd restarts the
     * service.
     */
    AgentExitCode exitCode() {
        return this == HUP ? immediateExitCode : AgentExitCode.OK;
    }

    /** Returns the final message of a process that received this signal during startup. */
    String startupAbortedMessage() {
        return "raftkv-agent: stopped during startup because it received " + description;
    }

    /**
     * Returns {@link #startupAbortedMessage()}, followed by the failure unless the signal caused it.
     *
     * @param failure the startup failure. An interrupted step may fail with a misleading reason, such as a port being
     *     in use, so only other failures are reported.
     */
    String startupAbortedMessage(Throwable failure) {
        return isInterruption(failure)
                ? startupAbortedMessage()
                : startupAbortedMessage() + "; startup had also failed: " + failure;
    }

    private static boolean isInterruption(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof InterruptedException
                        || cause instanceof ClosedByInterruptException
                        || cause instanceof InterruptedIOException);
    }
}
