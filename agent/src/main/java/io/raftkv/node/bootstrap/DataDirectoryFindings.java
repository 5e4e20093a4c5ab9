package io.raftkv.node.bootstrap;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Classifies the files in a data directory for the start rules. The text components give the operator details and file
 * names.
 *
 * @param owner the node ID that the directory was written with
 * @param wal the WAL's status relative to the snapshot that {@code snapshots} describes
 * @param movedAway the location to which a restore moved this node's data; looked up only if the data directory has no
 *     data
 * @param halfMoved whether a restore was interrupted while moving this directory's files, so that some are missing
 * @param halfJoined whether this node has requested to join but has no {@code raft/} yet
 */
record DataDirectoryFindings(
        RaftDirStatus raft,
        String raftText,
        Optional<String> owner,
        WalFilesStatus wal,
        String walText,
        SnapshotDirStatus snapshots,
        String snapshotsText,
        IdentityChangeKind situation,
        Optional<Path> movedAway,
        boolean halfMoved,
        boolean halfJoined) {}
