package io.raftkv.raft;

import io.raftkv.disk.Disk;
import io.raftkv.util.Check;
import io.raftkv.wal.RecoveredWal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToLongFunction;

/**
 * The options for starting a Raft engine. The files under {@code raftDirectory} must have been prepared with
 * {@link EngineFileStore}.
 *
 * @param raftDirectory {@code <data dir>/raft}
 * @param bootstrapIndex the last log index when this node bootstrapped the current epoch; 0 for a joining node or a
 *     bootstrap without data. Configurations up to this index predate the epoch. The engine treats each as containing
 *     only this node, so that former members do not count during replay
 * @param self this node's advertised address
 * @param bind the listen address; empty for a single-node group that opens no port
 * @param initialMembership only this node for a bootstrap without a snapshot or log, and empty for a joining node;
 *     ignored once a snapshot or entry exists
 * @param electionTimeout the time without leader contact, plus up to 50% jitter, after which a follower starts an
 *     election
 * @param entryBytesMax the size of the largest entry that this node proposes
 * @param snapshotBandwidthBytes the limit for sending snapshots in bytes per second, or 0 for no limit
 * @param wal the open log; the engine takes ownership and closes it
 * @param reached returns a committed index that a member's log is known to have reached, or 0. A member whose log has
 *     become shorter cannot vote for this node
 */
public record EngineOptions(
        Disk disk,
        Path raftDirectory,
        UUID clusterId,
        long epoch,
        long bootstrapIndex,
        PeerAddress self,
        Optional<BindAddress> bind,
        Membership initialMembership,
        Duration electionTimeout,
        long entryBytesMax,
        long snapshotBandwidthBytes,
        RecoveredWal wal,
        LogCompactionPolicy compaction,
        ReplicatedStateMachine state,
        ToLongFunction<PeerAddress> reached,
        EngineListener listener) {

    public EngineOptions {
        Check.argument(epoch >= 1, "epochs start at 1: %s", epoch);
        Check.argument(bootstrapIndex >= 0, "bootstrapping index is negative: %s", bootstrapIndex);
        Check.argument(electionTimeout.toMillis() >= 100, "election timeout below 100 ms: %s", electionTimeout);
    }
}
