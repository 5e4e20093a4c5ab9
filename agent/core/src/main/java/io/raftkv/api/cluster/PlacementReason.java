package io.raftkv.api.cluster;

/** The reason that the leader delays a {@link PlacementStep}, or cancels a swap. */
public enum PlacementReason {
    WAITING_PERIOD,
    LEASE,
    OPERATION,
    NO_READY_SPARE,
    NO_READY_VOTER,
    /** The member that would gain a vote or leadership exchanges no hellos with a working voter. */
    BROKEN_LINK,
    /** An operator has chosen the current leader. */
    MANUAL_TRANSFER,
    MEMBERSHIP_CHANGE,
    MEMBER_FAILED,
    VOTER_RETURNED
}
