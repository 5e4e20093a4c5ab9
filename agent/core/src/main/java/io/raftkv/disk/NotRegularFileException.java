package io.raftkv.disk;

import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** A pipe, device or standard stream was given where only a regular file works. */
public final class NotRegularFileException extends FileSystemException {

    private static final long serialVersionUID = 1L;

    NotRegularFileException(Path path, String reason) {
        super(path.toString(), null, "a regular file is required instead of a pipe or device, because " + reason);
    }
}
