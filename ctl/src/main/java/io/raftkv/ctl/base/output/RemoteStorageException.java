package io.raftkv.ctl.base.output;

import io.raftkv.api.ExitCode;
import java.io.IOException;
import java.util.Optional;

/**
 * A remote place did not do what it was asked. Unlike {@link CtlException}, callers who can do without a file can do
 * without this too.
 */
public final class RemoteStorageException extends IOException {
    private static final long serialVersionUID = 1L;

    private final ExitCode exitCode;
    private final String remedy;

    /** @param remedy what to do about it; may be {@code null} */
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
