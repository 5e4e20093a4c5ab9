package io.raftkv.ctl.member;

import io.raftkv.api.ClusterApi.RemoveRequest;
import io.raftkv.api.ClusterApi.RemoveResponse;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.cluster.NodeStatus;
import io.raftkv.ctl.member.MemberChange.LeavingNode;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkvctl remove}. */
@Command(
        name = "remove",
        description = {
            "Take a node out of the cluster, alive or dead.",
            "It cannot come back by itself; raftkvctl join lets it in again. Exit 6 if the cluster would lose its quorum.",
            "With --wipe, its machine is cleaned up by ssh, once no member lists the node any more. If that is interrupted,"
                    + " resume it: raftkvctl op resume. Exit 3 if the machine cannot be reached."
        })
public final class RemoveCommand extends CtlCommand {
    @Parameters(paramLabel = "ID", description = "Id of the node.")
    private String id;

    @Option(
            names = "--accept-data-loss",
            paramLabel = "CLUSTER_ID",
            description =
                    "Remove it even if the quorum is lost. Give the full cluster id, from raftkvctl status -o json.")
    private String acceptDataLoss;

    @Option(
            names = "--wipe",
            description =
                    "Also stop the node's service for good, and set its data aside on its machine. Works later, too.")
    private boolean wipe;

    @Option(names = "--delete-data", description = "With --wipe: delete the node's data instead.")
    private boolean deleteData;

    @Mixin
    private ChangeOptions change;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        requireFit();
        ClusterStatus status = invocation.survey().take();
        if (wipe) {
            return wipe(invocation, status);
        }
        NodeStatus node = MemberPlanner.member(status, id);
        if (acceptDataLoss == null) {
            MemberPlanner.requireQuorum(status, node);
        }
        if (!new Confirmation(invocation, change).permits(plan(invocation, status, node))) {
            return ExitCode.OK;
        }
        RemoveResponse answer = invocation.changeMembers(
                "remove " + id, leader -> leader.remove(new RemoveRequest(id, acceptDataLoss)));
        if (answer.warning() != null) {
            invocation.warn(answer.warning());
        }
        invocation.print(Report.of("NodeRemoved", answer)
                .line(id, " removed  voters " + answer.voters(), "  tolerates " + answer.tolerates())
                .name(id));
        return ExitCode.OK;
    }

    private void requireFit() {
        if (deleteData && !wipe) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "--delete-data belongs to --wipe",
                    "raftkvctl remove " + id + " --wipe --delete-data");
        }
        if (wipe && acceptDataLoss != null) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "with --accept-data-loss, the data of " + id + " may be the only copy: it is not wiped",
                    "remove the node first; once the cluster is healthy: raftkvctl remove " + id + " --wipe");
        }
    }

    private ExitCode wipe(Invocation invocation, ClusterStatus status) throws IOException {
        if (invocation.context().node(id).isEmpty()) {
            MemberPlanner.member(status, id);
        }
        List<String> remarks = new ArrayList<>();
        status.node(id).filter(NodeStatus::isVoter).ifPresent(node -> {
            MemberPlanner.requireQuorum(status, node);
            remarks.add(MemberPlanner.votersWith(status, -1));
        });
        LeavingNode departure = new MemberPlanner(invocation, status).departure(id, true, deleteData, remarks);
        MemberChange wanted =
                new MemberChange(status.name(), status.clusterId(), List.of(), List.of(departure), remarks);
        return new MembershipKind(invocation).carryOutAndWipe(wanted, change);
    }

    private Plan plan(Invocation invocation, ClusterStatus status, NodeStatus node) {
        List<String> steps = new ArrayList<>();
        List<String> consequences = new ArrayList<>();
        if (node.id().equals(status.leader())) {
            steps.add("hand leadership to another voter");
        }
        steps.add("take " + id + " (" + node.role() + ", " + node.state() + ") out of the configuration");
        steps.add("record that it was removed, so that it does not join again by itself");
        if (node.isVoter()) {
            consequences.add(MemberPlanner.votersWith(status, -1));
        }
        consequences.add("its process and its data stay where they are");
        if (acceptDataLoss != null) {
            consequences.add("DATA LOSS ACCEPTED: writes that only removed nodes have are lost");
        }
        return new Plan("Remove " + id + " from " + invocation.context().name(), steps, consequences);
    }
}
