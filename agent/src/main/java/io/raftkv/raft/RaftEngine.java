package io.raftkv.raft;

import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.LogPosition;
import io.raftkv.snapshot.SnapshotManifest;
import java.util.List;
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
    CompletableFuture<Applied> propose(CommandGroup group);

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
    default CompletableFuture<Long> readIndexAlone() {
        return readIndex();
    }

    EngineStatus status();

    /** The same as by its status, for every write to ask. */
    default boolean leads() {
        return status().role() == EngineRole.LEADER;
    }

    /** Whether this node leads now, and in this term. Never waits. */
    default boolean leadsIn(long term) {
        return leads() && status().term() == term;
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
    default CompletableFuture<SnapshotManifest> snapshotBesideTransfers() {
        return snapshot();
    }

    /**
     * Deletes the log before the snapshot that members get from this node. Without this call it stays until the next
     * snapshot, for members that were away for a moment; they need the whole snapshot then. A member that is receiving
     * the snapshot is not disturbed. May be called at any time.
     */
    default void shortenLog() {}

    /** Like {@link #shortenLog}, but ignores {@code wal.compaction_margin} and returns when the segments are deleted. */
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

    /**
     * The effect of one entry.
     *
     * @param applyBegunNanos {@link System#nanoTime} when this node began to apply it
     * @param forceNanos how long this node's own write and force of it took, -1 when that is not known
     */
    record Applied(LogPosition position, List<CommandResult> results, long applyBegunNanos, long forceNanos) {}

    /**
     * The current state of the engine. Cheap and without waiting; the fields may be from slightly different moments.
     *
     * @param leader the leader that this node knows of
     */
    public record EngineStatus(
            EngineRole role,
            Optional<PeerAddress> leader,
            long term,
            long commitIndex,
            long appliedIndex,
            long lastLogIndex,
            Membership membership) {}

    /** The current role of this node's engine (Raft paper, section 5.1; learner: section 4.2.1 of the thesis). */
    public enum EngineRole {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        LEARNER,
        /** Not part of the configuration, or shut down. */
        INACTIVE;

        /** Whether a member in this role is asked for its vote, and counts where a majority is needed. */
        public boolean votes() {
            return this == LEADER || this == FOLLOWER || this == CANDIDATE;
        }
    }

    /**
     * How far a leader has replicated to one member.
     *
     * @param matchIndex highest index known to be on the peer's disk, 0 while none is
     * @param lastContactMillis milliseconds since the peer last answered, -1 if it never did
     * @param installing whether the member is receiving a snapshot
     */
    public record PeerProgress(long matchIndex, long lastContactMillis, boolean installing) {}

    /**
     * What a node has asked one other.
     *
     * @param failures requests that could not be sent, or were not answered in time
     * @param heartbeats that were answered, and the time that this took altogether
     */
    public record PeerTraffic(long sentBytes, long receivedBytes, long failures, long heartbeats, long heartbeatNanos) {
        public static final PeerTraffic NONE = new PeerTraffic(0, 0, 0, 0, 0);
    }

    /** The proposal was not made: it certainly has no effect. */
    public final class ProposalRejectedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** Why. */
        public enum Reason {
            NOT_LEADER,
            OVERLOADED,
            STOPPED
        }

        private final Reason reason;

        public ProposalRejectedException(Reason reason, String message) {
            super(message);
            this.reason = reason;
        }

        public Reason reason() {
            return reason;
        }
    }

    /** The proposal was made, but this node cannot say whether it was committed. Do not simply repeat it. */
    public final class OutcomeUnknownException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public OutcomeUnknownException(String message) {
            super(message);
        }
    }

    /** A change of the configuration failed. Look at the configuration to see whether it took effect. */
    public final class MembershipChangeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public MembershipChangeException(String message) {
            super(message);
        }
    }
}
