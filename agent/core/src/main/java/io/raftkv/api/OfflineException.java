package io.raftkv.api;

import java.io.IOException;
import java.util.Optional;

/** Signals that an offline command failed. Reports the cause, the state of the data and a remedy. */
public final class OfflineException extends IOException {
    private static final long serialVersionUID = 1L;

    private final AgentExitCode exitCode;
    private final String remedy;

    public OfflineException(AgentExitCode exitCode, String message, String remedy) {
        this(exitCode, message, remedy, null);
    }

    /** @param remedy may be {@code null} */
    public OfflineException(AgentExitCode exitCode, String message, String remedy, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
        this.remedy = remedy;
    }

    public AgentExitCode exitCode() {
        return exitCode;
    }

    public Optional<String> remedy() {
        return Optional.ofNullable(remedy);
    }
}
