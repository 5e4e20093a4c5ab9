package io.raftkv.ctl.feature.restore.quorum;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.restore.epoch.HostState;
import java.util.List;

/** Stops a quorum recovery if a member that was declared lost is back, because it may have accepted writes since the plan. */
record ReturnedMemberCheck(Invocation invocation, List<String> lost) {
    /** The check for a recovery that can still be rolled back. */
    void requireAbsent(String remedy) {
        List<NodeEntry> entries = lost.stream()
                .flatMap(id -> invocation.context().node(id).stream())
                .toList();
        // The hosts' files reveal a member whose agent is still starting.
        List<Boolean> hasData = Parallel.map(entries, this::hasData);
        ClusterStatus status = invocation.clusterProbe().collect();
        List<String> returned = entries.stream()
                .filter(entry -> hasData.get(entries.indexOf(entry)) || isRunning(status, entry))
                .map(NodeEntry::id)
                .toList();
        if (!returned.isEmpty()) {
            throw CtlException.refused(
                    String.join(", ", returned) + (returned.size() == 1 ? " is back with its" : " are back with their")
                            + " data, so this recovery could discard acknowledged writes",
                    remedy + "   # the cluster may regain quorum without a recovery");
        }
    }

    /** The check after a failed start of the survivor, when both it and the returned members may have accepted writes. */
    void requireNoQuorum(String operation) {
        ClusterStatus status = invocation.clusterProbe().collect();
        if (status.hasLeader() && lost.contains(status.leader())) {
            throw CtlException.refused(
                    "the lost members are back and serving clients, with " + status.leader()
                            + " as their leader; this recovery would discard their writes",
                    "stop the writers, and save those writes with raftkvctl backup create;" + " then stop "
                            + String.join(", ", lost) + command("\nthen: raftkvctl op resume %s", operation));
        }
    }

    private boolean hasData(NodeEntry node) {
        try {
            return HostState.read(invocation.hosts(), node).epoch() > 0;
        } catch (CtlException stillUnreachable) {
            return false;
        }
    }

    private static boolean isRunning(ClusterStatus status, NodeEntry node) {
        return status.node(node.id())
                .filter(agent -> agent.isUp() && agent.cluster() != null)
                .isPresent();
    }
}
