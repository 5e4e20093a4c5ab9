package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.HostRecorder;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl remove}, which removes a node from the cluster. */
@Command(
        name = "remove",
        description = {
            "Remove a node from the cluster, whether it is running or not.",
            "A removed node cannot rejoin until you add it with 'raftkvctl join'. Exits with code 6 if the cluster"
                    + " would lose quorum.",
            "With --wipe, the node's host is cleaned up over SSH after all members have applied the removal. If the"
                    + " cleanup is interrupted, continue with 'raftkvctl op resume'."
        },
        footer = {"raftkvctl remove node3", "raftkvctl remove node3 --wipe"})
public class RemoveCommand extends SetupCommand {
    @Parameters(paramLabel = "ID", description = "Node ID.")
    private String id;

    @Option(
            names = "--accept-data-loss",
            paramLabel = "CLUSTER_ID",
            description = "Remove the node even if the cluster would lose quorum as a result. Specify the full"
                    + " cluster ID, as shown by 'raftkvctl status -o json'.")
    private String acceptDataLoss;

    @Option(
            names = "--wipe",
            description = "Also stop and disable the node's service, set its data aside, and delete its credentials."
                    + " Works for a node that was already removed, too.")
    private boolean wipe;

    @Option(names = "--delete-data", description = "With --wipe, delete the node's data instead of setting it aside.")
    private boolean deleteData;

    @Option(
            names = "--accept-incomplete",
            description = "With --wipe, remove the node even if its host cannot be wiped, and exit with code 3.")
    private boolean acceptIncomplete;

    @Option(names = "--if-exists", description = "Succeed without a change if there is no such node.")
    private boolean ifExists;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        validateOptions();
        ClusterStatus status = MemberChangePlanner.statusAfterElection(invocation);
        if (wipe) {
            return new MemberChangeOperation(invocation)
                    .takeOverOr(MemberChangeRequest.wipe(id, deleteData), () -> wipe(invocation, status));
        }
        if (ifExists && status.member(id).isEmpty()) {
            RemoveResponse absent = new RemoveResponse(id, status.voters(), status.tolerates(), null);
            return absent(invocation, status, CommandReport.of("NodeRemoved", absent));
        }
        NodeStatus node = MemberChangePlanner.member(status, id);
        if (acceptDataLoss == null) {
            MemberChangePlanner.requireQuorum(status, node);
        }
        return Change.printing(invocation, plan(invocation, status, node), Consent.ALWAYS, () -> remove(invocation));
    }

    private ExitCode remove(Invocation invocation) {
        RemoveRequest request = new RemoveRequest(id, acceptDataLoss);
        HostRecorder records = invocation.hostRecords();
        RemoveResponse response = invocation.changeMembers(
                "remove " + id,
                leader -> records.recordRemoval(
                        id, () -> MemberChangeRetry.call(invocation.cluster(), () -> leader.remove(request))));
        if (response.warning() != null) {
            invocation.warn(response.warning());
        }
        invocation.print(CommandReport.of("NodeRemoved", response)
                .line(id, " removed  voters " + response.voters(), "  tolerates " + response.tolerates())
                .name(id));
        LoadBalancerReminder.print(invocation.output(), List.of(), List.of(id));
        return ExitCode.OK;
    }

    private Change absent(Invocation invocation, ClusterStatus status, CommandReport report) throws IOException {
        status.requireLeader();
        return Change.none(invocation, report.line(id, " is not a member"));
    }

    private void validateOptions() {
        if (deleteData && !wipe) {
            throw CtlException.usage(
                    "--delete-data requires --wipe", command("raftkvctl remove %s --wipe --delete-data", id));
        }
        if (wipe && acceptDataLoss != null) {
            throw CtlException.usage(
                    "--wipe cannot be used with --accept-data-loss, because the data of " + id
                            + " may be the only copy",
                    command("remove the node first; once the cluster is healthy: raftkvctl remove %s --wipe", id));
        }
    }

    private Change wipe(Invocation invocation, ClusterStatus status) throws IOException {
        MemberChangePlanner planner = new MemberChangePlanner(invocation, status);
        if (invocation.context().node(id).isEmpty() && planner.retiredHost(id).isEmpty()) {
            if (ifExists && status.member(id).isEmpty()) {
                return absent(invocation, status, MemberChangeOperation.unchanged(status.name(), List.of()));
            }
            MemberChangePlanner.member(status, id);
        }
        List<String> remarks = new ArrayList<>();
        status.node(id).filter(NodeStatus::isVoter).ifPresent(node -> {
            MemberChangePlanner.requireQuorum(status, node);
            MemberChangePlanner.zoneWarning(status, id, false).ifPresent(remarks::add);
            remarks.add(MemberChangePlanner.describeQuorumChange(status, -1));
        });
        LeavingNode leavingNode = planner.planRemoval(id, true, deleteData, acceptIncomplete, remarks);
        MemberChangeParameters requested =
                new MemberChangeParameters(status.name(), status.clusterId(), List.of(), List.of(leavingNode), remarks);
        return new MemberChangeOperation(invocation).change(requested, true, () -> {});
    }

    private Plan plan(Invocation invocation, ClusterStatus status, NodeStatus node) {
        List<String> steps = new ArrayList<>();
        List<String> consequences = new ArrayList<>();
        if (node.id().equals(status.leader())) {
            steps.add("transfer leadership to another voter");
        }
        steps.add("remove " + id + " (" + status.displayRole(id, node.role()) + ", " + node.state()
                + ") from the Raft configuration");
        steps.add("record the removal so that the node does not rejoin automatically");
        if (node.isVoter()) {
            MemberChangePlanner.zoneWarning(status, id, false).ifPresent(consequences::add);
            consequences.add(MemberChangePlanner.describeQuorumChange(status, -1));
        }
        consequences.add("the node's process and data are left in place");
        if (acceptDataLoss != null) {
            consequences.add(0, "DATA LOSS ACCEPTED: writes that only removed nodes have are lost");
        }
        return new Plan("Remove " + id + " from " + invocation.context().name(), steps, consequences);
    }
}
