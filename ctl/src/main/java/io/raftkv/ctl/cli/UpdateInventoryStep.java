package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Updates a context's inventory and endpoints after a membership change. A context that still listed removed nodes
 * would always be reported as degraded.
 *
 * @param context the context's name
 * @param come the nodes that joined
 * @param gone the IDs of the nodes that left
 */
public record UpdateInventoryStep(
        String name, Invocation invocation, String context, List<NodeEntry> come, List<String> gone) implements Step {
    public UpdateInventoryStep {
        come = List.copyOf(come);
        gone = List.copyOf(gone);
    }

    /**
     * Returns whether the inventory is up to date. An unsaved context, such as one from {@code --endpoints}, needs no
     * update.
     */
    @Override
    public boolean isComplete() {
        return stored().map(current -> current.nodes().containsAll(come)
                        && current.nodes().stream().noneMatch(node -> gone.contains(node.id())))
                .orElse(true);
    }

    private Optional<Context> stored() {
        return invocation.contextStore().contexts().stream()
                .filter(each -> each.name().equals(context))
                .findFirst();
    }

    @Override
    public void execute(ProgressListener listener) {
        update(come, gone);
    }

    private void update(List<NodeEntry> added, List<String> removed) {
        Context current = stored().orElseThrow();
        List<NodeEntry> nodes = new ArrayList<>(current.nodes());
        List<String> endpoints = new ArrayList<>(current.endpoints());
        for (NodeEntry node : current.nodes()) {
            if (removed.contains(node.id())) {
                nodes.remove(node);
                endpoints.removeIf(url -> isSameEndpoint(url, node.http()));
            }
        }
        for (NodeEntry node : added) {
            nodes.removeIf(each -> each.id().equals(node.id()));
            nodes.add(node);
            if (endpoints.stream().noneMatch(url -> isSameEndpoint(url, node.http()))) {
                endpoints.add(node.http());
            }
        }
        if (endpoints.isEmpty()) {
            nodes.forEach(node -> endpoints.add(node.http()));
        }
        invocation
                .contextStore()
                .writable()
                .with(current.withEndpoints(endpoints).withNodes(nodes))
                .save();
    }

    private static boolean isSameEndpoint(String url, String other) {
        return Endpoint.parse(url).equals(Endpoint.parse(other));
    }

    @Override
    public UndoResult undo(ProgressListener listener) {
        if (stored().isPresent()) {
            update(List.of(), come.stream().map(NodeEntry::id).toList());
        }
        return gone.isEmpty()
                ? UndoResult.UNDONE
                : UndoResult.impossible(
                        "add " + String.join(", ", gone) + " again with raftkvctl context add --replace");
    }
}
