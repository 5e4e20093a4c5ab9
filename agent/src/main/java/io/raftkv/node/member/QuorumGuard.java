package io.raftkv.node.member;

import io.raftkv.api.Quorum;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks that the cluster would keep quorum after a member's removal. Only voters that respond to the leader are
 * counted.
 */
final class QuorumGuard {
    private QuorumGuard() {}

    static long responsiveCount(List<VoterLiveness> voters) {
        return voters.stream().filter(VoterLiveness::alive).count();
    }

    /** Returns the reason to reject removing {@code target} from {@code voters}, or empty if the removal is safe. */
    public static Optional<String> checkRemoval(String target, List<VoterLiveness> voters) {
        if (voters.stream().noneMatch(voter -> voter.id().equals(target))) {
            return Optional.empty();
        }
        List<VoterLiveness> remaining =
                voters.stream().filter(voter -> !voter.id().equals(target)).toList();
        if (remaining.isEmpty()) {
            return Optional.of(target + " is the last voter: a cluster needs at least one");
        }
        long responsiveCount = responsiveCount(remaining);
        Quorum quorum = new Quorum(remaining.size());
        if (quorum.isReachedBy(responsiveCount)) {
            return Optional.empty();
        }
        String silent = remaining.stream()
                .filter(voter -> !voter.alive())
                .map(QuorumGuard::describe)
                .collect(Collectors.joining("; "));
        return Optional.of("without " + target + " the cluster would lose quorum: " + quorum.majority() + " of the "
                + remaining.size() + " remaining voters must respond to the leader, and only " + responsiveCount
                + (responsiveCount == 1 ? " does" : " do") + " (" + silent
                + "). Bring back an unreachable voter, or remove it first");
    }

    private static String describe(VoterLiveness voter) {
        return voter.lastContactMillis() < 0
                ? voter.id() + " has never responded to this leader"
                : voter.id() + " last responded " + voter.lastContactMillis() / 1000 + " s ago";
    }
}
