package io.raftkv.ctl.testing;

import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import java.time.Duration;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Installs a value on the nodes of a simulated cluster, which have the value "1" at first.
 *
 * @param target returns a node's new value
 */
public record SimulatedUpdate(SimulatedCluster cluster, UnaryOperator<String> target) implements NodeUpdate {
    /** Plans the update of a new three-node cluster. */
    public static RollingUpdatePlan plan() {
        return new RollingUpdatePlan(
                "prod",
                SimulatedCluster.ID,
                1,
                false,
                Stream.of("node2", "node3", "node1")
                        .map(id -> new RollingUpdateTarget(id, "1", true, id.equals("node1"), false))
                        .toList());
    }

    @Override
    public String stepName(RollingUpdateTarget node) {
        return "install " + target.apply(node.id());
    }

    @Override
    public Duration observationPeriod() {
        return Duration.ofNanos(1);
    }

    @Override
    public boolean isApplied(String node) {
        return cluster.node(node).isInstalled(target.apply(node));
    }

    @Override
    public void apply(String node) {
        cluster.node(node).install(target.apply(node), Duration.ZERO);
    }

    @Override
    public boolean isRolledBack(String node) {
        return cluster.node(node).isInstalled("1");
    }

    @Override
    public void rollBack(String node) {
        cluster.node(node).install("1", Duration.ZERO);
    }
}
