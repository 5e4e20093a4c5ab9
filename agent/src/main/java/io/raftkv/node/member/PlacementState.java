package io.raftkv.node.member;

import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementReason;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * All inputs of {@link PlacementPolicy}.
 *
 * @param operatorActivity the lease or operation that keeps a swap or a transfer from starting
 * @param leaderIsChosen whether an operator has transferred leadership to the current leader
 */
record PlacementState(
        Placement placement,
        String leader,
        List<MemberState> members,
        Optional<PlacementReason> operatorActivity,
        boolean leaderIsChosen) {
    /** A new leader, or a member that was just added to the configuration, needs a moment to make contact. */
    private static final long CONTACT_GRACE_MILLIS = 3_000;

    Optional<MemberState> member(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    List<MemberState> select(Predicate<MemberState> filter) {
        return members.stream().filter(filter).toList();
    }

    List<MemberState> voters() {
        return select(MemberState::votes);
    }

    List<MemberState> spares() {
        return select(member -> placement.spares().contains(member.id()));
    }

    /** Returns the member's zone, or {@code null}. */
    String zoneOf(MemberState member) {
        return placement.zones().get(member.id());
    }

    /** Returns whether the member's health has lasted long enough to rest on more than one observation. */
    boolean isConfirmed(MemberState member) {
        return member.heldMillis() >= Math.min(CONTACT_GRACE_MILLIS, placement.swapAfterMs());
    }

    /** Returns the working voters that exchange no hellos with the member. Raft contact proves the link to the leader. */
    List<String> unlinkedVoters(MemberState member) {
        return ids(select(voter -> voter.votes()
                && !voter.hasFailed()
                && !voter.id().equals(leader)
                && (member.unreachable().contains(voter.id())
                        || voter.unreachable().contains(member.id()))));
    }

    static List<String> ids(List<MemberState> members) {
        return members.stream().map(MemberState::id).toList();
    }
}
