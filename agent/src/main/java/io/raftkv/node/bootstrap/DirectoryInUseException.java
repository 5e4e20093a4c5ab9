package io.raftkv.node.bootstrap;

import io.raftkv.api.StopCause;
import java.nio.file.Path;
import java.util.Optional;

/** Signals that another agent or tool has locked the data directory. */
public final class DirectoryInUseException extends StartRefusedException {
    private static final long serialVersionUID = 1L;

    /** @param holder the holder's process ID, if the kernel reports it */
    DirectoryInUseException(Path dataDirectory, Optional<Long> holder) {
        super(
                StopCause.DATA_INACCESSIBLE,
                "the data directory " + dataDirectory + " is in use by another process"
                        + holder.map(pid -> " (pid " + pid + ")").orElse(""),
                "stop that agent first");
    }
}
