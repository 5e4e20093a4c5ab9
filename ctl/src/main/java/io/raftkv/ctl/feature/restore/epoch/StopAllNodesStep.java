package io.raftkv.ctl.feature.restore.epoch;

import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.UncheckedIo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Stops all nodes, so that two epochs never run at the same time.
 *
 * @param ran the nodes that were running before the operation
 * @param early whether they were stopped before the operation began, so that a rollback must always start them
 * @param over tests whether a later step is complete, which implies that this step is, even if nodes are running
 * @param before the last action to perform while the nodes are running
 * @param guard the start guard for nodes that have no data; the other nodes get it when their data is moved
 */
public record StopAllNodesStep(
        String name,
        NodeGroup nodes,
        List<String> ran,
        boolean early,
        StopAllNodesStep.CompletionCheck over,
        Runnable before,
        StartGuard guard,
        Precondition requirement)
        implements Step {
    @FunctionalInterface
    public interface CompletionCheck {
        boolean isComplete() throws IOException;
    }

    @Override
    public boolean isComplete() throws IOException {
        return over.isComplete() || nodes.areDown() && unguardedEmptyNodes().isEmpty();
    }

    private List<ManagedNode> unguardedEmptyNodes() throws IOException {
        List<ManagedNode> empty = new ArrayList<>();
        for (ManagedNode node : nodes.all()) {
            if (!node.hasMemberData() && !node.service().startGuard().equals(Optional.of(guard))) {
                empty.add(node);
            }
        }
        return empty;
    }

    @Override
    public void requireReady() throws IOException {
        requirement.check();
    }

    @Override
    public boolean hasPriorEffect() {
        return early && !ran.isEmpty();
    }

    @Override
    public void execute(ProgressListener listener) throws IOException {
        if (!nodes.areDown()) {
            before.run();
        }
        unguardedEmptyNodes().forEach(node -> node.service().setStartGuard(guard));
        nodes.stop();
    }

    @Override
    public UndoResult undo(ProgressListener listener) {
        List<String> guarded = Parallel.map(nodes.all(), this::restart).stream()
                .flatMap(Optional::stream)
                .toList();
        return guarded.isEmpty()
                ? UndoResult.UNDONE
                : UndoResult.undone(
                        "without data, " + String.join(", ", guarded) + " cannot start until a restore or join");
    }

    @Override
    public boolean undoWithout(Set<String> unreachable) {
        Parallel.map(
                nodes.all().stream()
                        .filter(node -> !unreachable.contains(node.id()))
                        .toList(),
                this::restart);
        return true;
    }

    /** Returns the node's ID if its start guard remains. */
    private Optional<String> restart(ManagedNode node) {
        if (ran.contains(node.id()) && node.service().isFreshInstallation()) {
            node.service().setStartGuard(guard); // the host was reinstalled during the operation
        }
        if (!UncheckedIo.get(node::liftStartGuardIfDataIsBack)) {
            return Optional.of(node.id());
        }
        if (ran.contains(node.id())) {
            NodeStarter.start(node, nodes.cluster().timeouts().start());
        }
        return Optional.empty();
    }
}
