package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.SimulatedJournal;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.testing.OperationSimulation;
import io.raftkv.ctl.testing.SimulatedCluster;
import io.raftkv.ctl.testing.SimulatedData.Content;
import io.raftkv.ctl.testing.SimulatedNode;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Interrupts membership changes on a simulated cluster at random points. Each change must then either complete when it
 * is resumed, or roll back when it is aborted.
 */
@Tag("seeded")
final class InterruptedMembershipTest {
    private static final String SET_ASIDE = "/var/lib/raftkv.removed.1";

    private static MemberLocation location(String id) {
        return new MemberLocation(id, "http://" + id + ":8080", id, null, null, true);
    }

    private static JoiningNode newNode() {
        AgentInstallSpec installation =
                new AgentInstallSpec("1", "1.1.0", null, "node1", "/etc/raftkv/config.yaml", List.of());
        return new JoiningNode(location("new"), "new:7000", "a1", null, false, false, false, 0, installation, null);
    }

    private static JoiningNode rebuiltNode2() {
        return new JoiningNode(location("node2"), "node2:7000", "b2", SET_ASIDE, true, false, true, 0, null, null);
    }

    private static LeavingNode leavingNode2(boolean deletes) {
        return new LeavingNode("node2", location("node2"), SET_ASIDE, false, deletes, false);
    }

    record FakeProvisioner(SimulatedCluster cluster, String id, Set<String> configured) implements NodeProvisioner {
        @Override
        public boolean isConfigured() {
            cluster.call(() -> {});
            return configured.contains(id);
        }

        @Override
        public void configure() {
            cluster.call(() -> configured.add(id));
        }

        @Override
        public void rollBackConfiguration() {
            cluster.call(() -> configured.remove(id));
        }

        @Override
        public boolean hasJoinMarker() {
            return cluster.node(id).data.isMarked();
        }

        @Override
        public void writeJoinMarker() {
            cluster.node(id).data.mark(true);
        }

        @Override
        public void deleteJoinMarker() {
            cluster.node(id).data.mark(false);
        }
    }

    private final Set<String> configured = new HashSet<>();

    private OperationSimulation simulate(long seed, List<JoiningNode> arrivals, List<LeavingNode> departures)
            throws IOException {
        configured.clear();
        Random random = new Random(seed);
        SimulatedCluster cluster = SimulatedCluster.calm(random.nextLong(), 3);
        if (departures.isEmpty()) { // A wiped host has no start guard, so it could bootstrap.
            cluster.forbidBootstrap();
        }
        MemberChangeParameters change =
                new MemberChangeParameters("prod", SimulatedCluster.ID, arrivals, departures, List.of());
        return new OperationSimulation(
                random,
                cluster,
                new MemberChangeSteps(
                                Procedure.readParameters(
                                        Json.mapper().valueToTree(change), MemberChangeParameters.class),
                                "9f2c",
                                cluster,
                                arrival -> new FakeProvisioner(cluster, arrival.id(), configured))
                        .changeSteps());
    }

    private static void requireVoter(OperationSimulation simulation, String id) {
        SimulatedNode node = simulation.cluster.node(id);
        assertThat(node.isVoter()).as("%s votes", id).isTrue();
        assertThat(node.data.content()).isEqualTo(Content.JOINED);
        assertThat(node.isUp() && node.startsAtBoot()).as("%s runs", id).isTrue();
    }

    @Test
    void shouldJoinNewHostDespiteRepeatedInterruptions() {
        Campaign.of("joins resumed", 300, 30_000).forEachSeed(seed -> {
            OperationSimulation simulation = simulate(seed, List.of(newNode()), List.of());
            simulation.cluster.keepTolerance();
            simulation.completeDespiteInterruptions();
            requireVoter(simulation, "new");
            assertThat(configured).containsExactly("new");
        });
    }

    @Test
    void shouldRebuildNodeDespiteRepeatedInterruptions() {
        Campaign.of("nodes that begin anew", 300, 30_000).forEachSeed(seed -> {
            OperationSimulation simulation = simulate(seed, List.of(rebuiltNode2()), List.of());
            simulation.completeDespiteInterruptions();
            requireVoter(simulation, "node2");
            assertThat(simulation.cluster.node("node2").data.isAside())
                    .as("old data is kept")
                    .isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWipeRemovedNodeDespiteRepeatedInterruptions(boolean deletes) {
        Campaign.of("removals resumed", 300, 30_000).forEachSeed(seed -> {
            OperationSimulation simulation = simulate(seed, List.of(), List.of(leavingNode2(deletes)));
            simulation.completeDespiteInterruptions();
            SimulatedNode node = simulation.cluster.node("node2");
            assertThat(node.isMember() || node.isUp() || node.startsAtBoot()).isFalse();
            assertThat(node.data.content()).isEqualTo(Content.NONE);
            assertThat(node.data.isAside()).isEqualTo(!deletes);
            assertThat(node.data.isDeleted()).isEqualTo(deletes);
        });
    }

    @Test
    void shouldReplaceHostWithoutReducingFaultTolerance() {
        Campaign.of("replacements", 300, 30_000).forEachSeed(seed -> {
            OperationSimulation simulation = simulate(seed, List.of(newNode()), List.of(leavingNode2(false)));
            simulation.cluster.keepTolerance();
            simulation.completeDespiteInterruptions();
            requireVoter(simulation, "new");
            assertThat(simulation.cluster.node("node2").isMember()).isFalse();
        });
    }

    @Test
    void shouldNameALostNewHostAndAdviseRemovingItsNode() throws IOException {
        SimulatedCluster cluster = SimulatedCluster.calm(1, 3);
        MemberChangeParameters change = new MemberChangeParameters(
                "prod", SimulatedCluster.ID, List.of(newNode()), List.of(leavingNode2(false)), List.of());
        List<Step> steps = new MemberChangeSteps(
                        change, "9f2c", cluster, node -> new FakeProvisioner(cluster, node.id(), configured))
                .changeSteps();
        Procedure procedure =
                Procedure.ofContext("membership", "Replace", "prod", SimulatedCluster.ID, change, steps, List.of());
        try (LockedOperation open = new SimulatedJournal(1).open(procedure)) {
            LostNodeRemedy early = new LostNodeRemedy(open.operation(), change, cluster.status());
            assertThat(early.without(List.of("node3")))
                    .as("a node that no step needs")
                    .isEmpty();
            assertThat(early.without(List.of("node1")).orElseThrow().text())
                    .as("the source of the configuration")
                    .endsWith("raftkvctl doctor");
            assertThat(early.without(List.of("new")).orElseThrow().text()).doesNotContain("remove");
            for (Step step : steps.subList(0, 3)) {
                step.execute(ProgressListener.NONE);
            }

            cluster.node("new").vanish();

            assertThatThrownBy(() -> steps.get(3).execute(ProgressListener.NONE))
                    .hasMessage("new cannot be reached");
            assertThat(new LostNodeRemedy(open.operation(), change, cluster.status())
                            .without(List.of("new"))
                            .orElseThrow()
                            .text())
                    .containsSubsequence("op abort --as-it-stands", "raftkvctl remove new", "another ID and host");
        }
    }

    @Test
    void shouldFullyRollBackAbortedJoin() {
        Campaign.of("joins aborted", 300, 30_000).forEachSeed(seed -> {
            OperationSimulation simulation = simulate(seed, List.of(newNode()), List.of());
            if (!simulation.abortsAfterInterruptions(MemberRemovalStep.class)) {
                return; // the join finished before it was interrupted
            }
            SimulatedNode node = simulation.cluster.node("new");
            assertThat(node.isMember() || node.isUp() || node.startsAtBoot()).isFalse();
            assertThat(node.program()).isNull();
            assertThat(node.data.isMarked()).isFalse();
            assertThat(configured).isEmpty();
        });
    }

    @Test
    void shouldRestoreOldDataOnAbortWhileNodeIsStillMember() {
        Campaign.of("nodes that keep their old life", 300, 30_000).forEachSeed(seed -> {
            OperationSimulation simulation = simulate(seed, List.of(rebuiltNode2()), List.of());
            if (!simulation.abortsAfterInterruptions(MemberRemovalStep.class)) {
                return; // the rebuild had finished, or had begun to remove the member
            }
            SimulatedNode node = simulation.cluster.node("node2");
            assertThat(node.data.content()).isEqualTo(Content.OLD);
            assertThat(node.isUp() && node.isVoter()).isTrue();
        });
    }

    @Test
    void shouldNotStartAReinstalledHostWhenItsRemovalIsAborted() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3, 0);
        SimulatedNode node = cluster.node("node2");
        node.reinstall();
        node.setStartsAtBoot(false);

        new MemberChangeSteps.DisableServiceStep("disable", cluster, node, true).undo(ProgressListener.NONE);

        assertThat(node.isUp()).isFalse();
        assertThat(node.startsAtBoot()).isFalse();
    }
}
