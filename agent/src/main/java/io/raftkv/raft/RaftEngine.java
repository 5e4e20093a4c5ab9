package io.raftkv.raft;

import io.raftkv.command.CommandGroup;
import io.raftkv.snapshot.SnapshotManifest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A running member of one Raft group. Every future completes on an engine thread: do not block there.
 *
 * <p>Futures of {@link #propose} and of the membership calls fail with {@code ProposalRejectedException} if the call
 * certainly had no effect, and with {@code OutcomeUnknownException} if this node cannot tell.
 */
public interface RaftEngine extends AutoCloseable {

    /** Proposes one log entry; completes after it was applied on this node, with one result per command. */
    CompletableFuture<ProposalResult> propose(CommandGroup group);

    /**
     * Confirms leadership with a quorum (Raft thesis, section 6.4) and waits until this node has applied everything
     * that was committed before the call. Works on followers and nonvoters too; concurrent calls share rounds.
     *
     * <p>Fails with {@link java.util.concurrent.TimeoutException} if nobody can tell yet: the engine's own time limit
     * was over before enough members had answered, or the leader is new or handing over. The call may be repeated.
     *
     * @return the applied index at which a local read is now linearizable
     */
    CompletableFuture<Long> readIndex();

    /**
     * As {@link #readIndex}, but in a round of its own that begins now, also while others are under way. A round makes the
     * leader tell the voters what is committed. The caller bounds how many it has.
     */
    default CompletableFuture<Long> readIndexUncoalesced() {
        return readIndex();
    }

    EngineStatus status();

    /** The same as by its status, for every write to ask. */
    default boolean isLeader() {
        return status().role() == EngineRole.LEADER;
    }

    /** Whether this node leads now, and in this term. Never waits. */
    default boolean isLeaderInTerm(long term) {
        return isLeader() && status().term() == term;
    }

    /** Per peer, without this node; empty unless this node leads. */
    Map<PeerAddress, PeerProgress> progress();

    /** What was exchanged with others since this node started, in whatever role; members of before are among them. */
    default Map<PeerAddress, PeerTraffic> traffic() {
        return Map.of();
    }

    CompletableFuture<Void> addNonvoter(PeerAddress peer);

    CompletableFuture<Void> addVoter(PeerAddress peer);

    /** Removes a voter or a nonvoter. A leader may remove itself. */
    CompletableFuture<Void> remove(PeerAddress peer);

    /**
     * Starts a leadership transfer. From the call on, proposals are rejected as by a node that does not lead. The caller
     * waits until earlier ones have their results, for at most an election timeout. Completes when the transfer has
     * started, not when the target leads.
     */
    CompletableFuture<Void> transferLeadership(PeerAddress to);

    /**
     * Makes and publishes a snapshot of what is applied now. Completes when it is durable under its final name. If
     * nothing was applied since the newest published snapshot, completes with that one.
     */
    CompletableFuture<SnapshotManifest> snapshot();

    /**
     * Like {@link #snapshot}, but leaves the log alone while a member is receiving an earlier snapshot from this leader.
     * That member needs the log after it, and would have to begin again. For snapshots that somebody asks for, however
     * often; the log is shortened by others.
     */
    default CompletableFuture<SnapshotManifest> snapshotPreservingTransfers() {
        return snapshot();
    }

    /**
     * Deletes the log before the snapshot that members get from this node. Without this call it stays until the next
     * snapshot, for members that were away for a moment; they need the whole snapshot then. A member that is receiving
     * the snapshot is not disturbed. May be called at any time.
     */
    default void compactLog() {}

    /** Like {@link #compactLog}, but ignores {@code wal.compaction_margin} and returns when the segments are deleted. */
    default void purgeLog() {}

    /** Returns a write to the WAL, the vote file or the database that has stalled. Never waits. */
    default Optional<DiskStall> diskStall() {
        return Optional.empty();
    }

    /** Gives up leadership without any disk write, and asks the most up-to-date voter to start an election. */
    default void stepDown() {}

    /** Stops the threads of the group and closes the log. Does not transfer leadership. */
    @Override
    void close();
}
