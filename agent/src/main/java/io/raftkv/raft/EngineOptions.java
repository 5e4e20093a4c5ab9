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
 * Everything an engine needs to start. The files under {@code raftDirectory} were prepared with {@link EngineFiles}.
 *
 * @param raftDirectory {@code <data dir>/raft}
 * @param foundingIndex last index of the log when this node founded the current epoch; 0 for a joiner and for an empty
 *     founding. Configurations up to this index are from an earlier life of the data. The engine reads each of them as
 *     "this node alone", so that old members do not count during a replay
 * @param self address under which the members know this node
 * @param bind where to listen; empty for a group of one that opens no port
 * @param initialMembership this node alone for a founder without snapshot and log, empty for a joiner; counts for
 *     nothing once there is a snapshot or an entry
 * @param electionTimeout a follower that hears nothing for this long, plus a random half of it, starts an election
 * @param entryBytesMax of the largest entry that this node proposes
 * @param snapshotBandwidthBytes per second, for sending snapshots; 0 for no limit
 * @param wal the log, opened; the engine owns it from here on and closes it
 * @param reached a committed entry that the log of a member has held, as far as this node knows, else 0. A member whose
 *     log has become shorter gives this node no vote
 */
public record EngineOptions(
        Disk disk,
        Path raftDirectory,
        UUID clusterId,
        long epoch,
        long foundingIndex,
        PeerAddress self,
        Optional<BindAddress> bind,
        Membership initialMembership,
        Duration electionTimeout,
        long entryBytesMax,
        long snapshotBandwidthBytes,
        RecoveredWal wal,
        LogCompactionPolicy compaction,
        ReplicatedState state,
        ToLongFunction<PeerAddress> reached,
        EngineListener listener) {

    /**
     * How long a follower waits before it starts an election, by default. With 500 ms, leaders changed too often on an
     * overloaded machine.
     */
    public static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofMillis(1000);

    public EngineOptions {
        Check.argument(epoch >= 1, "epochs start at 1: %s", epoch);
        Check.argument(foundingIndex >= 0, "bootstrapping index is negative: %s", foundingIndex);
        Check.argument(electionTimeout.toMillis() >= 100, "election timeout below 100 ms: %s", electionTimeout);
    }
}
