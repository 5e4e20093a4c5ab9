package io.raftkv.ctl.feature.backup;

import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupStart.Continuation;
import java.io.IOException;
import java.util.function.Consumer;

/** Gives what came after another backup or, if that is not possible, everything: there is a backup either way. */
final class IncrementalBackupOrigin implements BackupOrigin {
    private final BackupOrigin origin;
    private final Continuation parent;
    private final Consumer<String> fullInstead;
    private boolean refused;

    /** @param fullInstead hears why it is everything */
    public IncrementalBackupOrigin(BackupOrigin origin, Continuation parent, Consumer<String> fullInstead) {
        this.origin = origin;
        this.parent = parent;
        this.fullInstead = fullInstead;
    }

    @Override
    public BackupContent prepare() throws IOException {
        if (!refused) {
            try {
                return prepareAfter(parent);
            } catch (ContinuationRefusedException e) {
                refused = true;
                fullInstead.accept(e.getMessage());
            }
        }
        return origin.prepare();
    }

    @Override
    public BackupContent prepareAfter(Continuation other) throws IOException {
        return origin.prepareAfter(other);
    }
}
