package io.raftkv.ctl.feature.backup;

import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupStart.Continuation;
import java.io.IOException;
import java.util.function.Consumer;

/** Gives what came after another backup or, if that is not possible, everything: there is a backup either way. */
final class IncrementalBackupOrigin implements BackupOrigin {
    private final BackupOrigin origin;
    private final Continuation parent;
    private final Consumer<String> onFullFallback;
    private boolean refused;

    /** @param onFullFallback hears why it is everything */
    public IncrementalBackupOrigin(BackupOrigin origin, Continuation parent, Consumer<String> onFullFallback) {
        this.origin = origin;
        this.parent = parent;
        this.onFullFallback = onFullFallback;
    }

    @Override
    public BackupContent prepare() throws IOException {
        if (!refused) {
            try {
                return prepareIncremental(parent);
            } catch (ContinuationRefusedException e) {
                refused = true;
                onFullFallback.accept(e.getMessage());
            }
        }
        return origin.prepare();
    }

    @Override
    public BackupContent prepareIncremental(Continuation other) throws IOException {
        return origin.prepareIncremental(other);
    }
}
