package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.cluster.InventoryEditor;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import java.util.List;

/**
 * Updates a context's inventory and endpoints after a membership change.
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
        return invocation
                .storedContext(context)
                .map(current -> current.nodes().containsAll(come)
                        && current.nodes().stream().noneMatch(node -> gone.contains(node.id())))
                .orElse(true);
    }

    @Override
    public void execute(ProgressListener listener) {
        update(come, gone);
    }

    private void update(List<NodeEntry> added, List<String> removed) {
        Context changed =
                InventoryEditor.apply(invocation.storedContext(context).orElseThrow(), added, removed);
        invocation.contextStore().writable().with(changed).save();
    }

    @Override
    public UndoResult undo(ProgressListener listener) {
        if (invocation.storedContext(context).isPresent()) {
            update(List.of(), come.stream().map(NodeEntry::id).toList());
        }
        return gone.isEmpty()
                ? UndoResult.UNDONE
                : UndoResult.impossible("add " + String.join(", ", gone) + " again with raftkvctl context set --node");
    }
}
