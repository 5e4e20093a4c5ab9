package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.service.backup.ChainWriter;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import java.io.IOException;
import java.util.Optional;

/** The repository and cluster that a {@link ChainExtender} works on. */
interface ChainTarget {
    /** Reads the catalog and selects the chain for a cluster at this point. */
    ParentBackupSelection select(HistoryPoint live) throws IOException;

    /**
     * Creates a full backup.
     *
     * @param reason the explanation for the operator
     * @param gapCause see {@link ChainWriter#start}
     */
    BackupChain start(String reason, Optional<String> gapCause) throws IOException;

    /** Returns whether an incremental backup is wanted after the chain's end. */
    boolean isDue(BackupChain chain) throws IOException;

    /** See {@link ChainWriter#extend}. Returns empty if the chain's end is no longer a usable parent. */
    Optional<BackupChain> extend(BackupChain chain) throws IOException;

    /** Adds a last archive to a chain that a full backup has replaced. */
    void finish(BackupChain previous) throws IOException;

    /** Reports that {@link #finish} has failed and will not be retried. */
    void leftUnfinished(BackupChain previous, Exception cause);

    /** Returns whether a temporary failure is retried soon. If not, a full backup is better than no backup. */
    boolean retries();

    PositionRecorder positions();
}
