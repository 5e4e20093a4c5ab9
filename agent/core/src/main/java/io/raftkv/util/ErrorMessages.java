package io.raftkv.util;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Turns exceptions into human-readable messages. Some JDK exceptions have only a path as their message, and convey the
 * reason through their type.
 */
public final class ErrorMessages {
    private static final String UNKNOWN = "unknown error";

    private ErrorMessages() {}

    public static String of(Throwable problem) {
        if (problem instanceof UncheckedIOException unchecked) {
            return of(unchecked.getCause());
        }
        if (problem instanceof FileSystemException file && file.getReason() == null) {
            return file.getFile() + ": " + reason(file);
        }
        return problem.getMessage() == null ? UNKNOWN : problem.getMessage();
    }

    /** Returns the reason without the path, for a message that already names the file. */
    public static String reason(Throwable problem) {
        if (!(problem instanceof FileSystemException file)) {
            return of(problem);
        }
        if (file.getReason() != null) {
            return file.getReason();
        }
        if (file instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (file instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (file instanceof NotDirectoryException) {
            return "this is a file, not a directory";
        }
        if (file instanceof FileAlreadyExistsException) {
            return "it already exists";
        }
        return file instanceof DirectoryNotEmptyException ? "it is not empty" : UNKNOWN;
    }
}
