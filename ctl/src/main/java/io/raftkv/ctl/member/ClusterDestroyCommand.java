package io.raftkv.ctl.member;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cluster.Node;
import io.raftkv.ctl.context.Context;
import io.raftkv.ctl.context.NodeEntry;
import io.raftkv.ctl.member.MemberChange.LeavingNode;
import io.raftkv.ctl.member.MemberChange.Place;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.playground.PlaygroundService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkvctl cluster destroy}. */
@Command(
        name = "destroy",
        description = {
            "Stop all nodes of a cluster for good, and set their data aside on their machines. Nothing is deleted.",
            "You must type the name of its context. To bring the cluster back before the command has ended: raftkvctl op abort."
        })
final class ClusterDestroyCommand extends CtlCommand {
    @Mixin
    private ChangeOptions change;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        Context context = invocation.context();
        List<LeavingNode> departures = new ArrayList<>();
        for (NodeEntry node : NodeArgument.all(context)) {
            if (PlaygroundService.of(node).isPresent()) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        context.name() + " is a playground",
                        "raftkvctl playground stop --name " + context.name());
            }
            Node there = invocation.cluster().node(node);
            boolean runs = !there.service().status().isDown();
            String aside = MemberPlanner.aside(there).orElse(null);
            departures.add(new LeavingNode(node.id(), Place.of(node), aside, runs, false));
        }
        MemberChange wanted = new MemberChange(
                context.name(),
                invocation.survey().take().clusterId(),
                List.of(),
                departures,
                List.of(
                        "NOBODY CAN READ OR WRITE any more",
                        "all data is kept on the machines, beside the data directories",
                        "the program, its configuration and the context " + context.name() + " stay"));
        return new ClusterKind(invocation).carryOut(wanted, change);
    }
}
