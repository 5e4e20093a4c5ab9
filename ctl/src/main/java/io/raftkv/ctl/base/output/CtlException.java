package io.raftkv.ctl.base.output;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKeyException;
import io.raftkv.backup.InsufficientSpaceException;
import io.raftkv.backup.TargetNotCoveredException;
import io.raftkv.disk.FileTooLargeException;
import io.raftkv.disk.NotRegularFileException;
import io.raftkv.snapshot.SnapshotInvalidException;
import io.raftkv.wal.WalCorruptException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Optional;

/** Thrown when a command fails. Carries a message for the user, an exit code and an optional remedy. */
public class CtlException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ExitCode exitCode;
    private String remedy;

    public CtlException(ExitCode exitCode, String message) {
        this(exitCode, message, null, null);
    }

    public CtlException(ExitCode exitCode, String message, String remedy) {
        this(exitCode, message, remedy, null);
    }

    /** @param remedy the suggested fix, preferably a command line, with one step per line; may be {@code null} */
    public CtlException(ExitCode exitCode, String message, String remedy, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
        this.remedy = remedy;
    }

    /** Returns the error for a wrong command line or input. */
    public static CtlException usage(String message) {
        return new CtlException(ExitCode.USAGE, message);
    }

    public static CtlException usage(String message, String remedy) {
        return new CtlException(ExitCode.USAGE, message, remedy);
    }

    public static CtlException usage(String message, Throwable cause) {
        return new CtlException(ExitCode.USAGE, message, null, cause);
    }

    /** Returns the error for a request that is valid, but unsafe or impossible in the current state. */
    public static CtlException refused(String message) {
        return new CtlException(ExitCode.REFUSED, message);
    }

    public static CtlException refused(String message, String remedy) {
        return new CtlException(ExitCode.REFUSED, message, remedy);
    }

    public static CtlException notFound(String message, String remedy) {
        return new CtlException(ExitCode.NOT_FOUND, message, remedy);
    }

    public static CtlException failure(String message, String remedy) {
        return new CtlException(ExitCode.FAILURE, message, remedy);
    }

    public static CtlException timeout(String message, String remedy) {
        return new CtlException(ExitCode.TIMEOUT, message, remedy);
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    /**
     * Returns the process exit status: the value of {@link #exitCode}, unless the user chose another status for this
     * failure.
     */
    public int exitStatus() {
        return exitCode.value();
    }

    /** Returns the remedy on one line, for JSON and logs. */
    public Optional<String> remedy() {
        return remedySteps().map(steps -> steps.replace("\n", "; "));
    }

    public Optional<String> remedySteps() {
        return Optional.ofNullable(remedy);
    }

    /** Appends an alternative as a shell comment, so that a remedy that is a command can still be pasted. */
    public void addRemedy(String alternative) {
        remedy = remedy == null ? alternative : remedy + "   # " + alternative;
    }

    /** Returns the machine-readable error code, which is the agent's code if the error came from an agent. */
    public String code() {
        return exitCode.name();
    }

    /** Returns the exit code for a command that threw the given exception. */
    public static ExitCode exitCodeOf(Exception problem) {
        if (problem instanceof CtlException known) {
            return known.exitCode();
        }
        if (problem instanceof UncheckedIOException unchecked) {
            return codeOf(unchecked.getCause());
        }
        return problem instanceof IOException io ? codeOf(io) : ExitCode.FAILURE;
    }

    /** Maps exceptions from the agent's file formats to exit codes. */
    private static ExitCode codeOf(IOException problem) {
        if (problem instanceof BackupInvalidException
                || problem instanceof SnapshotInvalidException
                || problem instanceof WalCorruptException) {
            return ExitCode.DAMAGED;
        }
        if (problem instanceof BackupKeyException) {
            return ExitCode.KEY_NEEDED;
        }
        if (problem instanceof TargetNotCoveredException) {
            return ExitCode.NOT_COVERED;
        }
        if (problem instanceof RemoteStorageException place) {
            return place.exitCode();
        }
        return problem instanceof InsufficientSpaceException ? ExitCode.NO_ROOM : codeOfFileError(problem);
    }

    /** Maps file system errors to exit codes. The JDK distinguishes most of them only by the C library's message. */
    private static ExitCode codeOfFileError(IOException problem) {
        String message = String.valueOf(problem.getMessage());
        if (message.endsWith("No space left on device") || message.endsWith("Disk quota exceeded")) {
            return ExitCode.NO_ROOM;
        }
        if (problem instanceof NoSuchFileException) {
            return ExitCode.NOT_FOUND;
        }
        if (problem instanceof FileTooLargeException
                || problem instanceof NotRegularFileException
                || problem instanceof NotDirectoryException
                || message.endsWith("Not a directory")) {
            return ExitCode.USAGE;
        }
        return message.endsWith("Read-only file system") ? ExitCode.NOT_WRITABLE : ExitCode.FAILURE;
    }
}
