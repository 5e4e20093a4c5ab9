package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.PeerProgress;
import org.junit.jupiter.api.Test;

/** Checks how a member's lag is computed. */
final class PromoteProcedureTest {
    @Test
    void shouldComputeMemberLag() {
        assertThat(PromoteProcedure.lag(new PeerProgress(70, 0, false), 100)).isEqualTo(30);
        assertThat(PromoteProcedure.lag(new PeerProgress(101, 0, false), 100)).isZero();
    }

    /**
     * A newly restored cluster's whole log can be shorter than the allowed lag. A member that has no entries, or has
     * never responded, must still count as too far behind.
     */
    @Test
    void shouldTreatAnEmptyOrUnreachableMemberAsTooFarBehind() {
        long shortLog = PromoteProcedure.MAX_LAG_ENTRIES / 2;

        assertThat(PromoteProcedure.lag(new PeerProgress(0, 0, false), shortLog))
                .isGreaterThan(PromoteProcedure.MAX_LAG_ENTRIES);
        assertThat(PromoteProcedure.lag(new PeerProgress(40, -1, false), shortLog))
                .isGreaterThan(PromoteProcedure.MAX_LAG_ENTRIES);
        assertThat(PromoteProcedure.lag(null, shortLog)).isGreaterThan(PromoteProcedure.MAX_LAG_ENTRIES);
    }
}
