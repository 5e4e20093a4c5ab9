package io.raftkv.backup;

import java.io.IOException;
import java.nio.file.Path;

/** Receives the log of an intact archive, if it has one, while that is still on disk. */
interface ArchivedLogVisitor {
    /** @param log directory of the segments */
    void log(VerifiedBackup backup, Path log) throws IOException;
}
