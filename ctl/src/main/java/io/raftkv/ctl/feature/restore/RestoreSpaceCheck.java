package io.raftkv.ctl.feature.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.datadir.FileView;
import java.io.IOException;
import java.nio.file.Path;

/** Checks, before any node is stopped, that there is disk space for the restored data alongside the current data. */
final class RestoreSpaceCheck {
    private static final long OVERHEAD_BYTES = 16L << 20;

    private RestoreSpaceCheck() {}

    /**
     * Checks one node's free space.
     *
     * @throws CtlException {@link ExitCode#NO_ROOM} if it is insufficient
     */
    static void require(String node, FileView files, Path directory, long contentBytes) throws IOException {
        long usable = files.usableBytes(directory);
        long needed = contentBytes + OVERHEAD_BYTES;
        if (usable < needed) {
            throw new CtlException(
                    ExitCode.NO_ROOM,
                    node + ": " + HumanSize.format(usable) + " are free on the data directory's file system, but "
                            + HumanSize.format(needed) + " are needed, because the old data is kept",
                    "check with df -h " + directory + " on that node; move older *.backup.* directories away");
        }
    }
}
