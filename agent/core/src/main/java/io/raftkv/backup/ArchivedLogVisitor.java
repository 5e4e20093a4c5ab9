package io.raftkv.backup;

import java.io.IOException;
import java.nio.file.Path;

/** Receives a verified archive's log, if it has one, before the temporary segment files are deleted. */
interface ArchivedLogVisitor {
    /**
     * Visits the log.
     *
     * @param log the directory that contains the segments
     */
    void log(VerifiedBackup backup, Path log) throws IOException;
}
