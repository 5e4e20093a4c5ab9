package io.raftkv.ctl.feature.restore.run;

import io.raftkv.ctl.base.journal.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;

/** Verifies a restore's archives and unpacks them into a new directory on the data directory's host. */
@FunctionalInterface
interface Unpacker {
    /**
     * Unpacks the archives.
     *
     * @param directory a directory that does not exist yet; a failure may leave it incomplete
     * @throws io.raftkv.ctl.base.output.CtlException if the archives are not the ones that the restore started with
     */
    void unpack(RestoreParameters parameters, Path directory, ProgressListener listener) throws IOException;
}
