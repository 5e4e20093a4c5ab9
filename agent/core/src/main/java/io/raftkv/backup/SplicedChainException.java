package io.raftkv.backup;

import java.nio.file.Path;

/** Signals that an intact incremental backup comes from another history than its parent. */
public final class SplicedChainException extends BackupInvalidException {
    private static final long serialVersionUID = 1L;

    SplicedChainException(Path archive, Path parent) {
        super(
                archive,
                "it is from another history than " + parent.getFileName()
                        + ", for example because the node's data directory was reverted in between");
    }
}
