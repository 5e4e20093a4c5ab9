package io.raftkv.main;

import io.raftkv.api.AgentExitCode;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.function.Consumer;
import sun.misc.Signal;

/** A signal that asks the agent to end, and what the last line of the log says of it. */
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

    /** Replaces the JVM's own handlers, which end the process without a word. An ignored SIGHUP (nohup) stays ignored. */
    static void handle(Consumer<StopSignal> handler) {
        for (StopSignal signal : values()) {
            Signal.handle(new Signal(signal.name()), received -> handler.accept(signal));
        }
    }

    /** For a log line: who wanted this process to end. */
    String description() {
        return description;
    }

    /** Of a process that this signal ended at once. */
    AgentExitCode immediateExitCode() {
        return immediateExitCode;
    }

    /** After an orderly stop. SIGHUP keeps the code of the JVM: systemd starts a service again that it ended. */
    AgentExitCode exitCode() {
        return this == HUP ? immediateExitCode : AgentExitCode.OK;
    }

    /** The last line of a process that was asked to end while it started. */
    String startupAbortedMessage() {
        return "raftkv-agent: stopped during startup because it received " + description;
    }

    /**
     * As {@link #startupAbortedMessage()}.
     *
     * @param failure with which the start ended. The signal interrupts the start, and whatever is interrupted fails with
     *     a reason of its own, such as a port that may be taken. Only another failure is worth telling.
     */
    String startupAbortedMessage(Throwable failure) {
        return isInterruption(failure)
                ? startupAbortedMessage()
                : startupAbortedMessage() + "; startup had also failed: " + failure;
    }

    private static boolean isInterruption(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof InterruptedException
                    || cause instanceof ClosedByInterruptException
                    || cause instanceof InterruptedIOException) {
                return true;
            }
        }
        return false;
    }
}
