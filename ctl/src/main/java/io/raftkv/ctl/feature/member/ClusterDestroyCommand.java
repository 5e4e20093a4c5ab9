package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.service.credentials.HostCredentials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** Implements {@code raftkvctl cluster destroy}, which stops all nodes and sets their data aside. */
@Command(
        name = "destroy",
        description = {
            "Stop all nodes of a cluster permanently and set their data aside.",
            "The data is moved to another directory on each host. The JWT secret and the node keys that raftkvctl"
                    + " issued are deleted. To confirm, type the context's name or pass it to --confirm. The --yes option"
                    + " is not sufficient, even for an unprotected context.",
            "If the command is interrupted before that deletion, 'raftkvctl op abort' brings the cluster back."
        },
        footer = {
            "raftkvctl cluster destroy --context staging --dry-run",
            "raftkvctl cluster destroy --context staging --confirm staging"
        })
final class ClusterDestroyCommand extends ChangeCommand {

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        Context context = invocation.context();
        List<LeavingNode> leavingNodes = new ArrayList<>();
        List<NodeEntry> members = NodeArgument.members(invocation);
        ClusterStatus status = invocation.clusterProbe().collect();
        if (!status.drift().missing().isEmpty()) {
            throw CtlException.refused(
                    "these members are not in the inventory and would keep running: "
                            + String.join(", ", status.drift().missing()),
                    ContextDrift.remedy(context.name()));
        }
        for (NodeEntry node : members) {
            if (invocation.hosts().isPlayground(node)) {
                throw CtlException.refused(
                        context.name() + " is a playground",
                        command("raftkvctl playground stop --name %s", context.name()));
            }
            ManagedNode target = invocation.cluster().node(node);
            boolean running = !target.service().status().isDown();
            String aside = MemberChangePlanner.setAsidePath(target).orElse(null);
            boolean credentials = new HostCredentials(invocation.hosts(), node).planDeletion(invocation.output());
            leavingNodes.add(new LeavingNode(node.id(), MemberLocation.of(node), aside, running, false, credentials));
        }
        MemberChangeParameters requested = new MemberChangeParameters(
                context.name(),
                status.clusterId(),
                List.of(),
                leavingNodes,
                List.of(
                        "NO CLIENT CAN READ OR WRITE afterward",
                        "all data is kept on the hosts, next to the data directories",
                        "the agent binaries, their configuration and context " + context.name() + " are kept"));
        return new ClusterLifecycleOperation(invocation).change(requested);
    }
}
