package io.raftkv.ctl.feature.restore.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import io.raftkv.ctl.feature.restore.epoch.SurvivorHealth;
import io.raftkv.ctl.feature.restore.epoch.SurvivorLogExtent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests which surviving node a quorum recovery rebuilds the cluster from: the usable survivor with the most up-to-date
 * log (Raft paper, section 5.4.1).
 */
final class SurvivorSelectionTest {
    private static final int SURVIVORS = 3;

    /** Covers all combinations of three survivors with terms 1 to 2, indexes 1 to 3 and any health: 27,000 clusters. */
    @Test
    void shouldChooseTheLaterTermThenTheLongerLogAmongTheUsable() {
        int clusters = 0;
        for (List<Survivor> survivors : everyCluster()) {
            clusters++;
            List<Survivor> usable = survivors.stream()
                    .filter(each -> each.health() == SurvivorHealth.WHOLE || each.health() == SurvivorHealth.DEGRADED)
                    .toList();
            if (usable.isEmpty()) {
                assertThatThrownBy(() -> SurvivorSelection.select(survivors, Optional.empty(), "restore"))
                        .isInstanceOfSatisfying(
                                CtlException.class,
                                e -> assertThat(e.exitCode()).isEqualTo(ExitCode.DAMAGED));
                continue;
            }
            SurvivorSelection choice = SurvivorSelection.select(survivors, Optional.empty(), "restore");
            Survivor chosen = choice.chosen();
            assertThat(usable).contains(chosen);
            for (Survivor other : usable) {
                boolean newer = other.extent().term() > chosen.extent().term()
                        || other.extent().term() == chosen.extent().term()
                                && other.extent().index() > chosen.extent().index();
                assertThat(newer).as("%s instead of %s", other, chosen).isFalse();
            }
            assertWarnsAboutLostData(survivors, choice);
            List<Survivor> reversed = new ArrayList<>(survivors);
            Collections.reverse(reversed);
            assertThat(SurvivorSelection.select(reversed, Optional.empty(), "restore")
                            .chosen())
                    .as("the order of the survivors is irrelevant")
                    .isEqualTo(chosen);
        }
        assertThat(clusters).isEqualTo(27_000);
    }

    /**
     * A longer log from an older term contains entries that the newer term has replaced. The arguments of
     * {@code isBehind} are a backup's epoch and last position.
     */
    @Test
    void shouldCompareBackupByTermThenIndex() {
        Survivor survivor = survivor("a", 4, 120, SurvivorHealth.WHOLE);

        assertThat(survivor.isBehind(1, new LogPosition(5, 100)))
                .as("later term")
                .isTrue();
        assertThat(survivor.isBehind(1, new LogPosition(3, 200)))
                .as("older term")
                .isFalse();
        assertThat(survivor.isBehind(1, new LogPosition(4, 121))).isTrue();
        assertThat(survivor.isBehind(1, new LogPosition(4, 120))).isFalse();
        assertThat(survivor.isBehind(2, new LogPosition(1, 1)))
                .as("later epoch")
                .isTrue();
        assertThat(survivor.isBehind(0, new LogPosition(9, 900)))
                .as("older epoch")
                .isFalse();
        Survivor running = new Survivor(
                "a", "c", 1, SurvivorLogExtent.reported(120, 110), SurvivorHealth.WHOLE, 0, null, List.of());
        assertThat(running.isBehind(1, new LogPosition(5, 100)))
                .as("term not known")
                .isFalse();
        assertThat(running.isBehind(1, new LogPosition(5, 121))).isTrue();
    }

    private static void assertWarnsAboutLostData(List<Survivor> survivors, SurvivorSelection choice) {
        Survivor chosen = choice.chosen();
        for (Survivor other : survivors) {
            boolean newer = logRank(other) > logRank(chosen);
            assertThat(choice.remarks().stream()
                            .anyMatch(remark -> remark.startsWith(other.node()) && remark.endsWith("will be lost")))
                    .as("%s, chosen %s: %s", other, chosen, choice.remarks())
                    .isEqualTo(newer);
        }
    }

    /** Returns a number that orders logs by term and then by index, for indexes below ten. */
    private static long logRank(Survivor survivor) {
        return survivor.extent().term() * 10 + survivor.extent().index();
    }

    @Test
    void shouldUseRequestedSurvivorAndReportResultingDataLoss() {
        List<Survivor> survivors = List.of(
                survivor("node1", 2, 3, SurvivorHealth.WHOLE),
                survivor("node2", 1, 9, SurvivorHealth.WHOLE),
                survivor("node3", 3, 1, SurvivorHealth.UNUSABLE));

        SurvivorSelection choice = SurvivorSelection.select(survivors, Optional.of("node2"), "restore");

        assertThat(choice.chosen().node()).isEqualTo("node2");
        assertThat(choice.remarks())
                .anyMatch(remark -> remark.startsWith("node1 has newer data, up to index 3 of term 2"));
        assertThatThrownBy(() -> SurvivorSelection.select(survivors, Optional.of("node3"), "restore"))
                .hasMessageContaining("node3: broken");
        assertThatThrownBy(() -> SurvivorSelection.select(survivors, Optional.of("node4"), "restore"))
                .hasMessageContaining("node4 is not a survivor");
    }

    @Test
    void shouldReportTheChosenSurvivorsCorruptionAndEveryEqualCopy() {
        List<Survivor> survivors = List.of(
                survivor("node1", 1, 9, SurvivorHealth.DEGRADED),
                survivor("node2", 1, 9, SurvivorHealth.DEGRADED),
                survivor("node3", 1, 8, SurvivorHealth.WHOLE));

        assertThat(SurvivorSelection.select(survivors, Optional.empty(), "restore")
                        .remarks())
                .satisfiesExactly(
                        remark -> assertThat(remark).contains("node1", "corrupt"),
                        remark -> assertThat(remark).contains("node2", "same data"));
    }

    private static List<List<Survivor>> everyCluster() {
        List<List<Survivor>> clusters = new ArrayList<>(List.of(List.of()));
        for (int number = 1; number <= SURVIVORS; number++) {
            List<List<Survivor>> larger = new ArrayList<>();
            for (List<Survivor> smaller : clusters) {
                for (int state = 0; state < 2 * 3 * SurvivorHealth.values().length; state++) {
                    List<Survivor> cluster = new ArrayList<>(smaller);
                    cluster.add(survivor(
                            "node" + number, 1 + state % 2, 1 + state / 2 % 3, SurvivorHealth.values()[state / 6]));
                    larger.add(cluster);
                }
            }
            clusters = larger;
        }
        return clusters;
    }

    static Survivor survivor(String node, long term, long index, SurvivorHealth health) {
        String problem = health == SurvivorHealth.WHOLE ? null : "broken";
        return new Survivor(
                node, "c", 1, new SurvivorLogExtent(term, index, null, 0, null), health, 0, problem, List.of());
    }
}
