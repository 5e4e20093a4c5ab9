package io.raftkv.ctl.base.output;

import io.raftkv.api.ExitCode;
import java.io.IOException;
import java.util.Optional;

/**
 * Thrown when an operation on a remote storage location fails. Unlike {@link CtlException}, it is an I/O exception, so
 * callers that tolerate an unreadable file tolerate this failure too.
 */
public final class RemoteStorageException extends IOException {
    private static final long serialVersionUID = 1L;

    private final ExitCode exitCode;
    private final String remedy;

    /** @param remedy the suggested fix; may be {@code null} */
    public RemoteStorageException(ExitCode exitCode, String message, String remedy, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
        this.remedy = remedy;
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    public Optional<String> remedy() {
        return Optional.ofNullable(remedy);
    }
}
