package io.raftkv.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Checks the quorum arithmetic for every cluster of up to seven voters and every number of available voters. */
final class QuorumTest {
    private static final int VOTERS_MAX = 7;

    @Test
    void shouldNeverAllowTwoDisjointQuorums() {
        for (int voters = 1; voters <= VOTERS_MAX; voters++) {
            Quorum quorum = new Quorum(voters);
            assertThat(quorum.faultTolerance()).isEqualTo((voters - 1) / 2);
            for (int available = 0; available <= voters; available++) {
                assertThat(quorum.isReachedBy(available))
                        .as("%s of %s", available, voters)
                        .isEqualTo(2 * available > voters);
                assertThat(quorum.isReachedBy(available - quorum.spare(available)))
                        .as("%s of %s, without those that it can spare", available, voters)
                        .isTrue();
            }
        }
        assertThat(new Quorum(0).faultTolerance()).isZero();
        assertThat(new Quorum(0).isReachedBy(0))
                .as("a cluster without voters has no quorum")
                .isFalse();
    }

    @Test
    void shouldWarnAboutEvenNumberOfVoters() {
        assertThat(new Quorum(2).evenCountWarning())
                .hasValue("2 voters tolerate no failure: quorum requires both; add a third");
        assertThat(new Quorum(4).evenCountWarning())
                .hasValue("4 voters tolerate 1 failure, no more than 3 would: add or remove one");
        assertThat(new Quorum(6).evenCountWarning())
                .hasValue("6 voters tolerate 2 failures, no more than 5 would: add or remove one");
        for (int odd : new int[] {0, 1, 3, 5}) {
            assertThat(new Quorum(odd).evenCountWarning()).isEmpty();
        }
    }
}
