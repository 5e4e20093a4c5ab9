package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.ctl.service.backup.BackupFetcher;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;

/** The cluster that continuous backup reads. After a failure, the next call selects the nodes again. */
interface FollowedCluster {
    /** Returns the leader's view of the positions, and the lag of a backup that ends at the index. */
    BackupPositionsResponse state(long afterIndex);

    /** Returns the size of the preferred source node's last snapshot, or empty if it is unknown. */
    OptionalLong snapshotBytes();

    void record(BackupPosition position);

    /** Deletes a repository's position. */
    void release(UUID repository);

    /**
     * Returns a source of archives for one thread.
     *
     * @param span roughly how much of the log will be requested, which a node must read before it responds
     */
    BackupFetcher fetcher(Duration span);
}
