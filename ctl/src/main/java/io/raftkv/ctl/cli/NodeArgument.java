package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The argument that selects a node from the inventory, for commands that need its host. */
public final class NodeArgument {
    @Parameters(paramLabel = "ID", description = "Node ID.")
    private String id;

    public String id() {
        return id;
    }

    /**
     * Returns the node's inventory entry.
     *
     * @throws CtlException if there is none; the error lists the known nodes
     */
    public NodeEntry entry(Invocation invocation) {
        return entry(invocation.context(), id);
    }

    public static NodeEntry entry(Context context, String id) {
        return context.node(id).orElseThrow(() -> {
            List<String> known = context.nodes().stream().map(NodeEntry::id).toList();
            String remedy = "if " + id + " is a member: " + ContextDrift.remedy(context.name());
            return CtlException.notFound(
                    "there is no node '" + id + "' in the inventory of context " + context.name(),
                    known.isEmpty() ? remedy : "known nodes: " + String.join(", ", known) + "; " + remedy);
        });
    }

    /**
     * Returns all nodes in the inventory.
     *
     * @throws CtlException if the inventory is empty
     */
    public static List<NodeEntry> all(Context context) {
        if (context.nodes().isEmpty()) {
            throw CtlException.refused(
                    "context " + context.name() + " has no inventory, so its nodes' hosts are unknown",
                    ContextDrift.remedy(context.name()));
        }
        return context.nodes();
    }

    /**
     * Returns the inventory without the nodes that the cluster has removed, and warns if the context is out of date.
     * Returns the whole inventory if there is no leader to report the membership.
     *
     * @throws CtlException if the inventory is empty
     */
    public static List<NodeEntry> members(Invocation invocation) {
        List<NodeEntry> inventory = all(invocation.context());
        ContextDrift drift = invocation.clusterProbe().collect().drift();
        invocation.warnIfContextOutdated();
        return inventory.stream().filter(node -> !drift.isRemoved(node.id())).toList();
    }
}
