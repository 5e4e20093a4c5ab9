package io.raftkv.ctl.feature.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.feature.restore.epoch.KnownMember;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import io.raftkv.ctl.feature.restore.epoch.SurvivorHealth;
import io.raftkv.ctl.feature.restore.epoch.SurvivorLogExtent;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A restore moves each node's previous data aside, and then backs up the most up-to-date of those logs, so that the
 * restore can be undone. These tests check that choice, and whether the log is certain to contain every acknowledged
 * write. The cluster has three voters and a learner.
 */
final class SetAsideLogsTest {
    /** There was no leader before the restore that could have reported the serving epoch. */
    private static final Optional<HistoryPoint> NO_LEADER = Optional.empty();

    /** Returns a node with an intact log that ends at the term and index. */
    private static Survivor member(String node, long epoch, long term, long index) {
        List<KnownMember> members = Stream.of("node1", "node2", "node3", "learner")
                .map(name -> new KnownMember(name, !name.equals("learner")))
                .toList();
        return new Survivor(
                node,
                "cluster",
                epoch,
                new SurvivorLogExtent(term, index, null, 0, null),
                SurvivorHealth.WHOLE,
                0,
                null,
                members);
    }

    @Test
    void shouldPreferTheLaterTermToTheLongerLog() {
        SetAsideLogs logs = SetAsideLogs.of(
                List.of(member("node1", 1, 4, 900), member("node2", 1, 5, 800), member("node3", 1, 5, 799)), NO_LEADER);

        assertThat(logs.members()).extracting(Survivor::node).containsExactly("node2", "node3", "node1");
        assertThat(logs.reachesEveryAcknowledgedWrite(new LogPosition(5, 799))).isTrue();
        assertThat(logs.reachesEveryAcknowledgedWrite(new LogPosition(4, 900))).isFalse();
    }

    @Test
    void shouldNotClaimEveryWriteIfMostVotersHaveNoLogOfTheEpoch() {
        SetAsideLogs logs = SetAsideLogs.of(
                List.of(member("node1", 2, 5, 800), member("learner", 2, 5, 800), member("node2", 1, 3, 10)),
                NO_LEADER);

        assertThat(logs.members()).extracting(Survivor::node).containsExactlyInAnyOrder("node1", "learner");
        assertThat(logs.reachesEveryAcknowledgedWrite(new LogPosition(5, 800))).isFalse();
    }

    @Test
    void shouldUseTheLeadersEpochEvenIfATestRestoreLeftANewerOne() {
        List<Survivor> found =
                List.of(member("node1", 1, 5, 800), member("node2", 1, 5, 800), member("node3", 2, 1, 10));

        SetAsideLogs logs = SetAsideLogs.of(found, Optional.of(HistoryPoint.startOfEpoch("cluster", 1)));

        assertThat(logs.members()).extracting(Survivor::node).containsExactlyInAnyOrder("node1", "node2");
        assertThat(logs.others()).extracting(Survivor::node).containsExactly("node3");
    }

    @Test
    void shouldSelectNoLogWithoutALeaderIfOnlyAMinorityHasTheNewestEpoch() {
        List<Survivor> found =
                List.of(member("node1", 1, 5, 800), member("node2", 1, 5, 800), member("node3", 2, 1, 10));

        assertThat(SetAsideLogs.of(found, NO_LEADER).members()).isEmpty();
    }
}
