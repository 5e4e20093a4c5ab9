package io.raftkv.node.bootstrap;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What was found in the data directory. The texts are for the operator: what exactly, and in which file.
 *
 * @param wal compared with the snapshot that {@code snapshots} describes
 * @param movedAway where this node's data was moved for a restore; only searched for when the data directory itself has
 *     no data
 * @param halfMoved whether a restore was interrupted while it moved files of this directory, so that some are missing
 * @param halfJoined whether this node has asked to join and has no {@code raft/} yet
 */
record DataDirectoryStatus(
        RaftDirStatus raft,
        String raftText,
        WalFilesStatus wal,
        String walText,
        SnapshotDirStatus snapshots,
        String snapshotsText,
        IdentityChange situation,
        Optional<Path> movedAway,
        boolean halfMoved,
        boolean halfJoined) {}
