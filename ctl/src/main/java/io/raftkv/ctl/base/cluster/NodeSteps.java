package io.raftkv.ctl.base.cluster;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.ExitReason;
import io.raftkv.ctl.base.host.ExitLogReader;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Path;
import java.util.Optional;

/** Shared support for steps that several procedures use. */
public final class NodeSteps {
    private NodeSteps() {}

    /**
     * Ends a wait for a node that was started and will not respond again without an operator.
     *
     * @throws CtlException if the node does not respond, and its service has stopped or its host is unreachable
     */
    public static void requireRunning(ManagedNode node, ClusterStatus status) {
        if (!status.isUp(node.id()) && node.service().status().isDown()) {
            Optional<ExitReason> reason = ExitLogReader.find(node.service());
            throw CtlException.failure(
                    node.id() + " was started, but has stopped again"
                            + reason.map(why -> ": " + why.message()).orElse(""),
                    reason.flatMap(ExitReason::remedy)
                            .orElse(command("raftkvctl node logs %s; then resume", node.id())));
        }
    }

    /** @param kept the location of data that an agent wrote and that the undo had to move away */
    public static UndoResult undone(Optional<Path> kept) {
        return kept.map(path -> UndoResult.undone("data written since this step is kept in " + path))
                .orElse(UndoResult.UNDONE);
    }
}
