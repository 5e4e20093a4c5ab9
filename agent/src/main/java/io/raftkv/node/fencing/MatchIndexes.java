package io.raftkv.node.fencing;

import java.util.List;
import java.util.Optional;

/**
 * The members' match indexes, stored as JSON under {@code reach} in the system key space.
 *
 * @param committed the commit index when the record was written
 */
public record MatchIndexes(long committed, List<MemberMatchIndex> members) {
    static final MatchIndexes EMPTY = new MatchIndexes(0, List.of());

    public MatchIndexes {
        members = List.copyOf(members);
    }

    Optional<MemberMatchIndex> find(String address) {
        return members.stream()
                .filter(member -> member.address().equals(address))
                .findFirst();
    }
}
