package io.raftkv.ctl.service.rolling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.feature.node.RollingRestartOperation.Restart;
import io.raftkv.ctl.testing.OperationSimulation;
import io.raftkv.ctl.testing.SimulatedCluster;
import io.raftkv.ctl.testing.SimulatedNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates rolling updates with random leader changes, while raftkvctl is repeatedly killed or loses power at any call
 * or journal write. An update must never stop the leader or a node that the quorum needs, and must
 * never replace the binary of a running node. The simulated cluster records each such action as a violation.
 *
 * <p>Every node starts with the binary "1", and an upgrade installs "2". A plan has one step per node. Because node1 is
 * the initial leader, three voters are updated in the order node2, node3, node1.
 */
@Tag("slow")
@Tag("seeded")
final class RollingUpdatePlanTest {
    private static final NodeUpdate RESTART = new Restart(id -> "it");

    /** Installs another binary on each node. */
    private record Upgrade(SimulatedCluster cluster) implements NodeUpdate {
        @Override
        public String stepName(RollingUpdateTarget node) {
            return "install 2";
        }

        @Override
        public Duration observationPeriod() {
            return Duration.ofNanos(1);
        }

        private boolean hasBinary(String node, String program) {
            return cluster.node(node).installed().orElseThrow().equals(program);
        }

        @Override
        public boolean isApplied(String node) {
            return hasBinary(node, "2");
        }

        @Override
        public void apply(String node) {
            cluster.node(node).install("2", Duration.ZERO);
        }

        @Override
        public boolean isRolledBack(String node) {
            return hasBinary(node, "1");
        }

        @Override
        public void rollBack(String node) {
            cluster.node(node).install("1", Duration.ZERO);
        }
    }

    private static RollingUpdatePlan planForAllNodes(SimulatedCluster cluster) {
        List<String> ids = cluster.nodes().stream().map(SimulatedNode::id).toList();
        RollingUpdatePlan plan = new RollingUpdatePlan(
                "prod",
                SimulatedCluster.ID,
                1,
                cluster.status().voters() < 3,
                RollingUpdatePlan.order(cluster.status(), ids));
        cluster.acceptOutage(plan.outageAccepted());
        return Procedure.readParameters(Json.mapper().valueToTree(plan), RollingUpdatePlan.class);
    }

    private interface Steps {
        List<Step> of(RollingUpdatePlan plan, SimulatedCluster cluster);
    }

    private static OperationSimulation newSimulation(long seed, Steps steps) throws IOException {
        Random random = new Random(seed);
        int voters = 1 + random.nextInt(5);
        SimulatedCluster cluster = new SimulatedCluster(random.nextLong(), voters, random.nextInt(3));
        if (voters > 2 && random.nextInt(4) == 0) {
            cluster.node("node" + (2 + random.nextInt(voters - 1))).down();
        }
        return new OperationSimulation(random, cluster, steps.of(planForAllNodes(cluster), cluster));
    }

    private static OperationSimulation newSimulation(long seed, Function<SimulatedCluster, NodeUpdate> update)
            throws IOException {
        return newSimulation(seed, (plan, cluster) -> plan.steps(cluster, update.apply(cluster)));
    }

    private static void assertAllServing(OperationSimulation simulation) {
        assertThat(simulation.cluster.nodes()).allSatisfy(node -> {
            assertThat(node.isUp()).as("%s runs", node.id()).isTrue();
            assertThat(node.isDraining()).as("%s is drained", node.id()).isFalse();
        });
    }

    private static void assertAllRestartedOnce(OperationSimulation simulation) {
        assertAllServing(simulation);
        assertThat(simulation.cluster.nodes())
                .allSatisfy(node -> assertThat(node.boots())
                        .as("starts of %s: the initial start and one restart", node.id())
                        .isEqualTo(2));
    }

    @Test
    void shouldRestartEveryNodeOnceWhenItIsResumed() {
        Campaign.of("restarts interrupted and resumed", 400, 40_000).forEachSeed(seed -> {
            OperationSimulation simulation = newSimulation(seed, cluster -> RESTART);
            simulation.completeDespiteInterruptions();
            assertAllRestartedOnce(simulation);
        });
    }

    @Test
    void shouldLeaveEveryNodeServingWhenARestartIsAborted() {
        Campaign.of("restarts interrupted and aborted", 400, 40_000).forEachSeed(seed -> {
            OperationSimulation simulation = newSimulation(seed, cluster -> RESTART);
            if (!simulation.abortsAfterInterruptions(NoIrreversibleStep.class)) {
                return; // The operation completed before it could be aborted.
            }
            assertThat(simulation.cluster.nodes()).allSatisfy(node -> {
                assertThat(node.isUp() || node.boots() == 1)
                        .as("%s runs", node.id())
                        .isTrue();
                assertThat(node.isDraining()).as("%s is drained", node.id()).isFalse();
                assertThat(node.boots()).as("processes of %s", node.id()).isLessThanOrEqualTo(2);
            });
        });
    }

    /** No step has this type, because every step of a rolling update can be rolled back. */
    private interface NoIrreversibleStep extends Step {}

    @Test
    void shouldUpgradeEveryNodeWhenResumed() {
        Campaign.of("upgrades interrupted and resumed", 400, 40_000).forEachSeed(seed -> {
            OperationSimulation simulation = newSimulation(seed, Upgrade::new);
            simulation.completeDespiteInterruptions();
            assertAllServing(simulation);
            assertThat(simulation.cluster.nodes())
                    .extracting(SimulatedNode::program)
                    .containsOnly("2");
        });
    }

    @Test
    void shouldRestorePreviousBinaryOnEveryNodeWhenAborted() {
        Campaign.of("upgrades interrupted and aborted", 400, 40_000).forEachSeed(seed -> {
            OperationSimulation simulation = newSimulation(seed, Upgrade::new);
            if (!simulation.abortsAfterInterruptions(NoIrreversibleStep.class)) {
                return; // The operation completed before it could be aborted.
            }
            assertThat(simulation.cluster.nodes())
                    .extracting(SimulatedNode::program)
                    .containsOnly("1");
        });
    }

    @Test
    void shouldRollBackNodeThatFailsToStartWithNewBinary() throws IOException {
        SimulatedCluster cluster = new SimulatedCluster(1, 3, 0);
        SimulatedNode node3 = cluster.node("node3");
        node3.exitsAtStartupIf(() -> node3.program().equals("2"));
        List<Step> steps = planForAllNodes(cluster).steps(cluster, new Upgrade(cluster));
        steps.get(0).execute(ProgressListener.NONE);

        assertThatThrownBy(() -> steps.get(1).execute(ProgressListener.NONE))
                .isInstanceOfSatisfying(
                        CtlException.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.ROLLED_BACK))
                .hasMessageContaining("node3")
                .hasMessageContaining("and was rolled back");

        assertThat(cluster.nodes()).extracting(SimulatedNode::program).containsExactly("1", "2", "1");
        assertThat(node3.isUp()).isTrue();
        assertThat(cluster.node("node1").boots()).isEqualTo(1);
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void shouldRollBackNodeThatLogsAnError() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3, 0);
        SimulatedNode node2 = cluster.node("node2");
        node2.appendToLog("2026-01-01T00:00:00.000Z ERROR AgentAuditLog cannot write the audit log");
        Step step =
                planForAllNodes(cluster).steps(cluster, new Upgrade(cluster)).get(0);

        assertThatThrownBy(() -> step.execute(ProgressListener.NONE))
                .hasMessageContainingAll("was rolled back", "cannot write the audit log");

        assertThat(node2.program()).isEqualTo("1");
    }

    @Test
    void shouldNameTheLostHostThatBlocksAStepAndItsRollback() throws IOException {
        SimulatedCluster cluster = SimulatedCluster.calm(1, 3);
        List<Step> steps = planForAllNodes(cluster).steps(cluster, new Upgrade(cluster));
        steps.get(0).execute(ProgressListener.NONE);
        cluster.withTimeouts(Timeouts.of(Optional.of(Duration.ofSeconds(3))));
        cluster.node("node1").vanish();

        assertThatThrownBy(steps.get(1)::requireReady).hasMessageContaining("node1's host is unreachable");
        assertThatThrownBy(() -> steps.get(0).undo(ProgressListener.NONE))
                .hasMessageContaining("node1's host is unreachable");
        assertThat(List.of(cluster.node("node2"), cluster.node("node3")))
                .allMatch(node -> node.isUp() && !node.isDraining());
    }

    @Test
    void shouldNotTouchTheHostOfANodeThatWasRemovedMeanwhile() throws IOException {
        SimulatedCluster cluster = SimulatedCluster.calm(1, 5);
        Step step =
                planForAllNodes(cluster).steps(cluster, new Upgrade(cluster)).get(0);
        step.execute(ProgressListener.NONE);
        cluster.remove("node2");
        cluster.node("node2").vanish();

        assertThatThrownBy(step::isComplete).hasMessageContaining("node2 was removed from the cluster");
        assertThat(step.undo(ProgressListener.NONE).undone()).isTrue();
    }

    /** The voter node3 is down, and node4 is a nonvoter. Stopping node2 is safe only if the plan starts node3 first. */
    @Test
    void shouldRefuseAPlanWhoseLaterNodeCannotBeStopped() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3, 1);
        cluster.node("node3").down();
        ClusterStatus status = cluster.status();

        RollingUpdatePlan.requireQuorumThroughout(status, RollingUpdatePlan.order(status, List.of("node2", "node3")));
        assertThatThrownBy(() -> RollingUpdatePlan.requireQuorumThroughout(
                        status, RollingUpdatePlan.order(status, List.of("node2", "node4"))))
                .hasMessageContaining("without node2 the cluster would lose quorum");
    }

    /** With two voters, there is no leader once one has stopped, so a quorum check would come too late. */
    @Test
    void shouldWaitForStopInProgress() throws IOException {
        SimulatedCluster cluster = new SimulatedCluster(1, 2, 0);
        Step step =
                planForAllNodes(cluster).steps(cluster, new Upgrade(cluster)).get(0);
        step.execute(ProgressListener.NONE);
        cluster.node("node2").stops();

        step.undo(ProgressListener.NONE);

        assertThat(cluster.node("node2").program()).isEqualTo("1");
        assertThat(cluster.node("node2").isUp()).isTrue();
    }

    /** Otherwise, the step of a healthy node would be reported as failed. */
    @Test
    void shouldVerifyCompletedNodeWhenLaterHostIsUnreachable() throws IOException {
        SimulatedCluster cluster = new SimulatedCluster(1, 3, 0);
        Step first =
                planForAllNodes(cluster).steps(cluster, new Upgrade(cluster)).get(0);
        first.execute(ProgressListener.NONE);
        cluster.node("node1").vanish();
        assertThat(first.isComplete()).isTrue();
    }

    @Test
    void shouldNotChangeOrStartANodeThatWasReinstalledAfterPlanning() throws IOException {
        SimulatedCluster cluster = new SimulatedCluster(1, 3, 0);
        Step step =
                planForAllNodes(cluster).steps(cluster, new Upgrade(cluster)).get(0);
        SimulatedNode node = cluster.node("node2");
        node.reinstall();

        assertThatThrownBy(() -> step.execute(ProgressListener.NONE)).hasMessageContaining("node2 was not started");
        assertThat(step.undo(ProgressListener.NONE).remark().orElseThrow()).contains("node2 was reinstalled");
        assertThat(node.isUp()).isFalse();
        assertThat(node.installed()).contains("1");
    }

    @Test
    void shouldNotStartASoleNodeThatWasReinstalledAfterPlanning() throws IOException {
        SimulatedCluster cluster = new SimulatedCluster(1, 1, 0);
        Step step = planForAllNodes(cluster).steps(cluster, RESTART).get(0);
        SimulatedNode node = cluster.node("node1");
        node.reinstall();

        assertThatThrownBy(() -> step.execute(ProgressListener.NONE)).hasMessageContaining("node1 was not started");
        assertThat(step.undo(ProgressListener.NONE).remark().orElseThrow()).contains("runbook show total-loss");
        assertThat(node.isUp()).isFalse();
    }

    /** A hung process does not respond, but may still vote. */
    @Test
    void shouldStopAHungProcessBeforeItStartsAnother() throws Exception {
        SimulatedCluster cluster = new SimulatedCluster(1, 3, 0);
        SimulatedNode hung = cluster.node("node3");
        hung.hang();
        RollingUpdateTarget node =
                new RollingUpdateTarget("node3", null, /* voter= */ true, /* led= */ false, /* hung= */ true);
        Step step = new RollingUpdatePlan("prod", SimulatedCluster.ID, 1, false, List.of(node))
                .steps(cluster, RESTART)
                .get(0);

        assertThat(step.isComplete()).isFalse();
        step.requireReady();
        step.execute(ProgressListener.NONE);

        assertThat(step.isComplete()).isTrue();
        assertThat(hung.isUp()).isTrue();
        assertThat(hung.boots()).isEqualTo(2);
        assertThat(cluster.violations).isEmpty();
    }
}
