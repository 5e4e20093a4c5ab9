package io.raftkv.api;

import java.io.IOException;
import java.util.Optional;

/** An offline command cannot do what it was asked for. Says why, what became of the data, and the way out. */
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
