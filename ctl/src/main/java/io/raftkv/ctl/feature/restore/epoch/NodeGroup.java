package io.raftkv.ctl.feature.restore.epoch;

import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.JoinAddressEditor;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import io.raftkv.util.Check;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Nodes of one cluster that are stopped and started together.
 *
 * @param all the nodes, beginning with the bootstrap node, which has {@code raft.bootstrap: true}
 */
public record NodeGroup(Cluster cluster, List<ManagedNode> all) {
    public NodeGroup {
        all = List.copyOf(all);
        Check.argument(!all.isEmpty(), "a cluster must have at least one node");
    }

    /** Looks up the nodes in the inventory. */
    public static NodeGroup of(Invocation invocation, Collection<String> ids) {
        Cluster cluster = invocation.cluster();
        return new NodeGroup(
                cluster,
                ids.stream().map(id -> cluster.node(invocation.node(id))).toList());
    }

    /**
     * Looks up the nodes that an operation started with.
     *
     * @throws CtlException if an ID no longer refers to the same node in the inventory
     */
    public static NodeGroup of(Invocation invocation, List<RestoreDestination> places) {
        Cluster cluster = invocation.cluster();
        List<ManagedNode> nodes = new ArrayList<>();
        for (RestoreDestination restoreDestination : places) {
            nodes.add(invocation
                    .context()
                    .node(restoreDestination.node())
                    .filter(entry -> entry.dataDirectory().equals(Path.of(restoreDestination.data())))
                    .map(cluster::node)
                    .orElseThrow(() -> CtlException.refused(
                            "'" + invocation.context().name() + "' no longer has a node " + restoreDestination.node()
                                    + " with its data in " + restoreDestination.data(),
                            "raftkvctl context show; to add the node again: raftkvctl context set --node")));
        }
        return new NodeGroup(cluster, nodes);
    }

    /** Checks that each joining node will find the bootstrap node or a node that has joined earlier. */
    public static void requireCanJoin(Invocation invocation, NodeEntry bootstrapNode, List<NodeStartupConfig> joiners) {
        List<String> running = new ArrayList<>(List.of(bootstrapNode.http()));
        for (NodeStartupConfig joiner : joiners) {
            new JoinAddressEditor(invocation.hosts(), joiner.node())
                    .requireCanJoin(joiner, running, invocation.context().nodes());
            running.add(joiner.node().http());
        }
    }

    public ManagedNode bootstrapNode() {
        return all.get(0);
    }

    public List<String> ids() {
        return all.stream().map(ManagedNode::id).toList();
    }

    boolean areDown() {
        return all.stream().allMatch(node -> node.service().status().isDown());
    }

    /** Stops the nodes in parallel. If they were stopped sequentially, the last nodes would wait for a lost quorum. */
    public void stop() {
        inParallel(all, node -> node.service().stop(cluster.timeouts().stop()));
    }

    /** Starts the given nodes in parallel, because a single member has no quorum and would not become ready. */
    public void start(Collection<String> ids, BiConsumer<ManagedNode, Duration> starter) {
        inParallel(
                all.stream().filter(node -> ids.contains(node.id())).toList(),
                node -> starter.accept(node, cluster.timeouts().start()));
    }

    private static void inParallel(List<ManagedNode> nodes, Consumer<ManagedNode> action) {
        Parallel.map(nodes, node -> {
            action.accept(node);
            return node;
        });
    }
}
