package io.raftkv.ctl.feature.restore.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.feature.restore.epoch.KnownMember;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import io.raftkv.ctl.feature.restore.epoch.SurvivorHealth;
import io.raftkv.ctl.feature.restore.epoch.SurvivorLogExtent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Quorum recovery can lose data, so {@code require} throws unless a majority of the voters is permanently lost. Its
 * argument is the restore command that an error suggests. A check consists of the survivors (the members that still
 * have data), the stopped survivors, all members, and whether the operator has passed {@code --keep-epoch}.
 */
final class QuorumLossCheckTest {
    /** Covers one to seven voters, each of which is intact, unusable or lost: 3,279 clusters. */
    @Test
    void shouldReportQuorumLossExactlyWhenTooFewVotersAreIntact() {
        int clusters = 0;
        for (int voters = 1; voters <= 7; voters++) {
            for (int states = 0; states < Math.pow(3, voters); states++) {
                clusters++;
                QuorumLossCheck loss = cluster(voters, states);
                long whole = loss.survivors().stream()
                        .filter(each -> each.health() == SurvivorHealth.WHOLE)
                        .count();
                if (!loss.survivors().isEmpty() && 2 * whole <= voters) {
                    assertThatCode(() -> loss.require("restore"))
                            .as("%s whole of %s", whole, voters)
                            .doesNotThrowAnyException();
                } else {
                    assertThat(refusal(loss).exitCode()).isEqualTo(ExitCode.REFUSED);
                }
                assertThat(loss.missing()).hasSize(voters - loss.survivors().size());
            }
        }
        assertThat(clusters).isEqualTo(3_279);
    }

    @Test
    void shouldNotCountALostNonvoterAsAVacancyForASpare() {
        QuorumLossCheck loss = new QuorumLossCheck(
                List.of(), Set.of(), List.of(new KnownMember("reader", false), new KnownMember("node2", true)), false);

        assertThat(loss.missing()).containsExactly("reader", "node2");
        assertThat(loss.missingVoters()).containsExactly("node2");
    }

    /**
     * Each base-3 digit of {@code states}, starting with the lowest for node1, is 0 for lost, 1 for intact or 2 for
     * unusable.
     */
    private static QuorumLossCheck cluster(int voters, int states) {
        List<Survivor> survivors = new ArrayList<>();
        List<KnownMember> members = new ArrayList<>();
        int rest = states;
        for (int number = 1; number <= voters; number++, rest /= 3) {
            members.add(new KnownMember("node" + number, true));
            if (rest % 3 > 0) {
                SurvivorHealth health = rest % 3 == 1 ? SurvivorHealth.WHOLE : SurvivorHealth.UNUSABLE;
                survivors.add(SurvivorSelectionTest.survivor("node" + number, 1, 1, health));
            }
        }
        return new QuorumLossCheck(survivors, Set.of(), members, false);
    }

    private static CtlException refusal(QuorumLossCheck loss) {
        try {
            loss.require("restore");
        } catch (CtlException e) {
            return e;
        }
        throw new AssertionError("recovery was not refused: " + loss);
    }

    @Test
    void shouldNotCountNonvoters() {
        List<KnownMember> members = List.of(
                new KnownMember("node1", true), new KnownMember("node2", true), new KnownMember("node3", false));
        Survivor voter = SurvivorSelectionTest.survivor("node1", 1, 1, SurvivorHealth.WHOLE);
        Survivor learner = SurvivorSelectionTest.survivor("node3", 1, 1, SurvivorHealth.WHOLE);

        assertThatCode(() -> new QuorumLossCheck(List.of(voter, learner), Set.of(), members, false).require("restore"))
                .doesNotThrowAnyException();
    }

    @Test
    void shouldSuggestStartingStoppedNodesInstead() {
        List<KnownMember> members =
                List.of(new KnownMember("node1", true), new KnownMember("node2", true), new KnownMember("node3", true));
        List<Survivor> survivors = List.of(
                SurvivorSelectionTest.survivor("node1", 1, 1, SurvivorHealth.WHOLE),
                SurvivorSelectionTest.survivor("node2", 1, 1, SurvivorHealth.WHOLE));

        assertThat(refusal(new QuorumLossCheck(survivors, Set.of("node2"), members, false))
                        .remedy())
                .hasValue("start the stopped nodes to regain quorum without data loss: raftkvctl node start node2");
    }

    @Test
    void shouldRefuseSurvivorsOfTwoClusters() {
        Survivor one = SurvivorSelectionTest.survivor("node1", 1, 1, SurvivorHealth.WHOLE);
        Survivor other = new Survivor(
                "node2", "d", 1, SurvivorLogExtent.reported(1, 1), SurvivorHealth.WHOLE, 0, null, List.of());

        assertThatThrownBy(
                        () -> new QuorumLossCheck(List.of(one, other), Set.of(), List.of(), false).require("restore"))
                .hasMessageContaining("node1 belongs to cluster c, node2 belongs to cluster d");
    }

    /** Node3 has intact data, but from epoch 1, so only one of the three voters in epoch 2 has survived. */
    @Test
    void shouldNotCountNodesFromEarlierEpoch() {
        List<KnownMember> members =
                List.of(new KnownMember("node1", true), new KnownMember("node2", true), new KnownMember("node3", true));
        Survivor member =
                new Survivor("node2", "c", 2, SurvivorLogExtent.reported(9, 9), SurvivorHealth.WHOLE, 0, null, members);
        Survivor old =
                new Survivor("node3", "c", 1, SurvivorLogExtent.reported(9, 9), SurvivorHealth.WHOLE, 0, null, members);

        assertThatCode(() -> new QuorumLossCheck(List.of(member, old), Set.of(), members, false).require("restore"))
                .doesNotThrowAnyException();
    }

    /** Node2 was superseded by epoch 7, whose nodes may have newer data. */
    @Test
    void shouldRefuseWhenNewerEpochExistsElsewhere() {
        Survivor fenced = new Survivor(
                "node2", "c", 1, SurvivorLogExtent.reported(1, 1), SurvivorHealth.UNUSABLE, 7, "superseded", List.of());
        Survivor old = SurvivorSelectionTest.survivor("node1", 1, 1, SurvivorHealth.WHOLE);
        Survivor ahead = new Survivor(
                "node1", "c", 7, SurvivorLogExtent.reported(1, 1), SurvivorHealth.WHOLE, 0, null, List.of());

        assertThatThrownBy(
                        () -> new QuorumLossCheck(List.of(old, fenced), Set.of(), List.of(), false).require("restore"))
                .hasMessageContaining("node2 may be outdated");
        assertThatCode(() -> new QuorumLossCheck(List.of(ahead, fenced), Set.of(), List.of(), false).require("restore"))
                .as("a survivor belongs to the newer epoch")
                .doesNotThrowAnyException();
    }

    @Test
    void shouldRejectSurvivingOrUnknownNodeDeclaredLost() {
        QuorumLossCheck loss = cluster(3, 1);

        assertThatCode(() -> loss.requireLost(Set.of("node2"))).doesNotThrowAnyException();
        assertThatThrownBy(() -> loss.requireLost(Set.of("node1"))).hasMessageContaining("node1 is not lost");
        assertThatThrownBy(() -> loss.requireLost(Set.of("node9"))).hasMessageContaining("no member node9");
    }

    /** Suspended voters cannot elect a leader, even though they still have their data. */
    @Test
    void shouldRecoverAMajorityThatAStrayCopySuspendedOnlyIfTheOperatorKeepsItsEpoch() {
        List<KnownMember> members = List.of(new KnownMember("node1", true));
        List<Survivor> suspended = List.of(running("node1", "c", 1, 7));

        assertThatCode(() -> new QuorumLossCheck(suspended, Set.of(), members, true).require("restore"))
                .doesNotThrowAnyException();
        assertThat(refusal(new QuorumLossCheck(suspended, Set.of(), members, false)))
                .hasMessageContaining("not permanently lost");
        assertThat(refusal(new QuorumLossCheck(List.of(running("node1", "c", 1, 0)), Set.of(), members, true)))
                .hasMessageContaining("not permanently lost");
    }

    @Test
    void shouldRejectAnEpochOnlyIfNoSurvivorCanBelongToIt() {
        Survivor known = running("node1", "c", 1, 0);
        Survivor unknown = running("node2", null, 0, 0);
        QuorumLossCheck certain = new QuorumLossCheck(List.of(known), Set.of(), List.of(), true);
        QuorumLossCheck uncertain = new QuorumLossCheck(List.of(known, unknown), Set.of(), List.of(), true);

        assertThatThrownBy(() -> certain.requireSurvivorOf(2)).hasMessageContaining("no survivor belongs to epoch 2");
        assertThatCode(() -> {
                    certain.requireSurvivorOf(1);
                    uncertain.requireSurvivorOf(2);
                    uncertain.require("restore");
                })
                .doesNotThrowAnyException();
    }

    private static Survivor running(String node, String clusterId, long epoch, long higherEpoch) {
        SurvivorLogExtent extent = SurvivorLogExtent.reported(1, 1);
        return new Survivor(node, clusterId, epoch, extent, SurvivorHealth.WHOLE, higherEpoch, null, List.of());
    }
}
