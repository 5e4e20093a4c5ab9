package io.raftkv.ctl.feature.restore;

import io.raftkv.ctl.base.journal.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;

/** Brings the archives of a restore into a new directory, verified, on the machine where the data directory lies. */
@FunctionalInterface
interface Unpacker {
    /**
     * @param directory does not exist, and may be left half made by a failure
     * @throws io.raftkv.ctl.base.output.CtlException when these are other archives than those that the restore began with
     */
    void unpack(RestoreParameters parameters, Path directory, ProgressListener listener) throws IOException;
}
