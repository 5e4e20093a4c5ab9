package io.raftkv.raft;

import io.raftkv.command.CommandGroup;
import io.raftkv.snapshot.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A running member of a Raft group. All futures complete on engine threads, so callbacks must not block.
 *
 * <p>The futures of {@link #propose} and the membership methods fail with {@code ProposalRejectedException} if the call
 * definitely had no effect, and with {@code OutcomeUnknownException} if the outcome is unknown.
 */
public interface RaftEngine extends AutoCloseable {

    /** Proposes one log entry; completes after it was applied on this node, with one result per command. */
    CompletableFuture<ProposalResult> propose(CommandGroup group);

    /**
     * Confirms leadership with a quorum (Raft thesis, section 6.4) and waits until this node has applied everything
     * committed before the call. Also works on followers and nonvoters. Concurrent calls share rounds.
     *
     * <p>Fails with {@link java.util.concurrent.TimeoutException} if the engine times out before a quorum responds, or
     * if the leader is new or is transferring leadership. The call may be retried.
     *
     * @return the applied index at which a local read is linearizable
     */
    CompletableFuture<Long> readIndex();

    EngineStatus status();

    /** Returns the membership at the end of this node's log, which decides elections even before it is committed. */
    default Membership loggedMembership() {
        return status().membership();
    }

    /** Returns whether this node is the leader. Called for every write. */
    default boolean isLeader() {
        return status().role() == EngineRole.LEADER;
    }

    /** Returns whether this node is currently the leader in the given term. Never blocks. */
    default boolean isLeaderInTerm(long term) {
        return isLeader() && status().term() == term;
    }

    /** Returns each peer's replication progress, excluding this node. Empty unless this node is the leader. */
    Map<PeerAddress, PeerProgress> progress();

    /** Returns the traffic per peer since this node started, in any role. Includes former members. */
    default Map<PeerAddress, PeerTraffic> traffic() {
        return Map.of();
    }

    CompletableFuture<Void> addNonvoter(PeerAddress peer);

    CompletableFuture<Void> addVoter(PeerAddress peer);

    /** Removes a voter or a nonvoter. A leader may remove itself. */
    CompletableFuture<Void> remove(PeerAddress peer);

    /**
     * Starts a leadership transfer. Later proposals are rejected as on a follower. Blocks for up to one election
     * timeout until earlier proposals complete. The future completes when the transfer has started, not when the target
     * becomes the leader.
     */
    CompletableFuture<Void> transferLeadership(PeerAddress to);

    /**
     * Creates and publishes a snapshot of the applied state. Completes when the snapshot is durable under its final
     * name. Returns the latest published snapshot if nothing has been applied since.
     */
    CompletableFuture<SnapshotManifest> snapshot();

    /**
     * Like {@link #snapshot}, but does not compact the log while a member is receiving an earlier snapshot from this
     * leader. That member needs the subsequent log and would have to start over. Intended for on-demand snapshots,
     * which may be frequent; other snapshots compact the log.
     */
    default CompletableFuture<SnapshotManifest> snapshotPreservingTransfers() {
        return snapshot();
    }

    /**
     * Deletes the log before the snapshot that this node sends to members. Otherwise that log is retained until the
     * next snapshot, so that briefly absent members can catch up without a full snapshot. Safe to call at any time, and
     * does not disrupt a snapshot transfer.
     */
    default void compactLog() {}

    /**
     * Like {@link #compactLog}, but ignores {@code wal.compaction_margin} and returns when the segments are deleted.
     */
    default void purgeLog() {}

    /** Lists the engine's own copies of snapshots up to an index. An obsolete copy is kept while it is being sent. */
    default List<Path> snapshotCopiesUpTo(long index) throws IOException {
        return List.of();
    }

    /** Returns a write to the WAL, the vote file or the database that has stalled. Never waits. */
    default Optional<DiskStall> diskStall() {
        return Optional.empty();
    }

    /** Returns the total duration of the finished writes to the WAL, the vote file and the database. */
    default long diskNanos() {
        return 0;
    }

    /** Gives up leadership without any disk write, and asks the most up-to-date voter to start an election. */
    default void stepDown() {}

    /** Stops the threads of the group and closes the log. Does not transfer leadership. */
    @Override
    void close();
}
