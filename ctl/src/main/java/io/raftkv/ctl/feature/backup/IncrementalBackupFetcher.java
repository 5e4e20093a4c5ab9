package io.raftkv.ctl.feature.backup;

import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupStart.Continuation;
import java.io.IOException;
import java.util.function.Consumer;

/** Supplies an incremental backup, and falls back to a full backup if that is not possible. */
final class IncrementalBackupFetcher implements BackupFetcher {
    private final BackupFetcher origin;
    private final Continuation parent;
    private final Consumer<String> onFullFallback;
    private boolean refused;

    /**
     * Creates an origin.
     *
     * @param onFullFallback receives the reason for a fallback to a full backup
     */
    public IncrementalBackupFetcher(BackupFetcher origin, Continuation parent, Consumer<String> onFullFallback) {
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
