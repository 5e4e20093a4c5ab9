package io.raftkv.ctl.base.journal;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Path;

/** Thrown when a journal contains a corrupt line that is not a torn write at the end. */
final class JournalCorruptException extends CtlException {
    private static final long serialVersionUID = 1L;

    JournalCorruptException(Path file, int line, long offset, String problem) {
        super(
                ExitCode.DAMAGED,
                file + " is corrupt at line " + line + ", byte " + offset + ": " + problem,
                "read the file and check the cluster, then move the file away: mv " + file + " " + file + ".damaged");
    }
}
