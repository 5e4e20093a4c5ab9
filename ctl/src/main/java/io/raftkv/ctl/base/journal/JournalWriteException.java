package io.raftkv.ctl.base.journal;

import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;

/** Thrown when the journal cannot be written. The operation must stop, because the on-disk state is unknown. */
final class JournalWriteException extends IOException {
    private static final long serialVersionUID = 1L;

    JournalWriteException(Path file, IOException cause) {
        super("cannot write the journal " + file + ": " + ErrorMessages.reason(cause), cause);
    }
}
