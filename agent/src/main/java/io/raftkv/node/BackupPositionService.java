package io.raftkv.node;

import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.cluster.BackupPositionsResponse;
import java.util.List;
import java.util.Optional;

/** Reports how far backup repositories are behind the log. */
public interface BackupPositionService {
    /** Returns the positions as of a second ago at most. Never blocks. */
    List<BackupPositionStatus> recent();

    /**
     * Returns the positions after every acknowledged write has been applied on this node. Blocks, and reads the WAL.
     *
     * @param afterIndex an entry whose lag is also wanted
     */
    BackupPositionsResponse current(Optional<Long> afterIndex);
}
