package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the removal of each voter from every cluster of up to seven voters, with any subset of them unreachable. */
final class QuorumGuardTest {
    private static final int VOTERS_MAX = 7;

    @Test
    void shouldAllowExactlyTheRemovalsThatPreserveQuorum() {
        for (int size = 1; size <= VOTERS_MAX; size++) {
            for (int alive = 0; alive < 1 << size; alive++) {
                List<VoterLiveness> voters = voters(size, alive);
                for (int target = 0; target < size; target++) {
                    int left = size - 1;
                    int responding = Integer.bitCount(alive & ~(1 << target));
                    boolean keepsQuorum = left > 0 && 2 * responding > left;
                    assertThat(QuorumGuard.checkRemoval("n" + target, voters).isEmpty())
                            .as("remove n%s of %s, alive %s", target, size, Integer.toBinaryString(alive))
                            .isEqualTo(keepsQuorum);
                }
                assertThat(QuorumGuard.checkRemoval("nonvoter", voters)).isEmpty();
            }
        }
    }

    @Test
    void shouldExplainQuorumCountAndListUnreachableVoters() {
        List<VoterLiveness> voters = List.of(
                new VoterLiveness("n0", true, 0),
                new VoterLiveness("n1", true, 10),
                new VoterLiveness("n2", false, 65_000),
                new VoterLiveness("n3", false, -1));
        assertThat(QuorumGuard.checkRemoval("n1", voters))
                .hasValueSatisfying(text -> assertThat(text)
                        .contains(
                                "without n1 the cluster would lose quorum: 2 of the 3 remaining voters must respond to the leader, and only 1 does")
                        .contains("n2 last responded 65 s ago")
                        .contains("n3 has never responded to this leader")
                        .doesNotContain("n0"));
    }

    private static List<VoterLiveness> voters(int size, int alive) {
        List<VoterLiveness> voters = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            voters.add(new VoterLiveness("n" + i, (alive >> i & 1) == 1, 1000L * i));
        }
        return voters;
    }
}
