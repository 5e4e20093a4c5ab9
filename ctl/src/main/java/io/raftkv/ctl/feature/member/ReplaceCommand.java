package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.RemovedHost;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl replace}, which rebuilds a node or replaces it with a new host. */
@Command(
        name = "replace",
        description = {
            "Rebuild a node from the other members, or replace it with a new host.",
            "With only ID, the node's old data is set aside and the node receives a fresh copy from"
                    + " the cluster. Use this form if the disk was lost, the host was reinstalled or the agent rejects its data directory,"
                    + " or to add a former member back.",
            "With NEW_ID and HOST, the new node is installed and added first. The old node is then"
                    + " removed, whether it is running or not.",
            "If the command is interrupted, continue with 'raftkvctl op resume'. Exits with code 6 if the cluster"
                    + " would lose quorum."
        },
        footer = {
            "# Rebuild node3 on the same host",
            "raftkvctl replace node3",
            "# Replace node3 with node4 on a new host",
            "raftkvctl replace node3 node4 kv4.example.com"
        })
public final class ReplaceCommand extends ChangeCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "ID of the node to rebuild or replace.")
    private String id;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NEW_ID", description = "ID of the new node.")
    private String newId;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "HOST[:PORT]",
            description = "The new node's Raft address (default port: 7000).")
    private String host;

    @Option(
            names = "--http",
            paramLabel = "URL",
            description = "The new node's HTTP address (default: http://HOST:8080).")
    private String http;

    @Mixin
    private NewHostOptions machine;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "The new node's failure zone, such as its rack or site (default: the old node's zone).")
    private String zone;

    @Option(
            names = "--wipe",
            description = "Also disable the old node's service, set its data aside, and delete its credentials.")
    private boolean wipe;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        validateOptions();
        ClusterStatus status = MemberChangePlanner.statusAfterElection(invocation);
        MemberChangeOperation kind = new MemberChangeOperation(invocation);
        MemberChangeRequest request = newId == null
                ? MemberChangeRequest.rebuild(id)
                : MemberChangeRequest.replace(
                        id, machine.named(invocation.context(), newId, NewHostOptions.raftAddress(host), http), wipe);
        return kind.takeOverOr(request, () -> newChange(invocation, kind, status));
    }

    private Change newChange(Invocation invocation, MemberChangeOperation kind, ClusterStatus status)
            throws IOException {
        MemberChangePlanner planner = new MemberChangePlanner(invocation, status);
        if (newId == null) {
            boolean unlisted = status.hasLeader()
                    && status.member(id).isEmpty()
                    && invocation.context().node(id).isEmpty();
            return kind.change(unlisted ? planReturn(invocation.context(), planner) : planRebuild(planner));
        }
        boolean nonvoter = planner.staysNonvoter(MemberChangePlanner.member(status, id));
        NewMemberPlacement placement = new NewMemberPlacement(
                newId, NewHostOptions.raftAddress(host), nonvoter, status.isSpare(id), newZone(invocation, status));
        MemberChangeParameters requested = planReplacement(invocation.context(), planner, placement);
        return kind.change(requested, wipe, () -> placement.save(invocation.client()));
    }

    private String newZone(Invocation invocation, ClusterStatus status) {
        Map<String, String> zones = status.placementOrDefault().zones();
        ZoneName.requireSameSpelling(zone, zones.values());
        if (zone == null && zones.containsKey(id)) {
            // Print a warning, because a plan that was confirmed in advance is not shown.
            invocation.warn(newId + " takes over zone " + zones.get(id) + " from " + id
                    + ". If its host is in another zone, pass --zone");
        }
        return zone == null ? zones.get(id) : zone;
    }

    private void validateOptions() {
        ZoneName.requireValid(zone);
        if (newId != null && host == null) {
            throw CtlException.usage(
                    "no host was specified for " + newId,
                    command(
                            "raftkvctl replace %s %s HOST, or raftkvctl replace %s to rebuild the node on the same host",
                            id, newId, id));
        }
        if (newId == null && (machine.isGiven() || http != null || wipe || zone != null)) {
            throw CtlException.usage(
                    "--http, --package, --ssh, --wipe and --zone require a new host",
                    command("raftkvctl replace %s NEW_ID HOST", id));
        }
        if (id.equals(newId)) {
            throw CtlException.usage(
                    "the new node needs a different ID, because both nodes are members during the replacement",
                    command("to rebuild %s on the same host: raftkvctl replace %s", id, id));
        }
    }

    private MemberChangeParameters planRebuild(MemberChangePlanner planner) throws IOException {
        ClusterStatus status = planner.status();
        JoiningNode joiningNode = new RebuildPlanner(planner.invocation(), status, planner).plan(id);
        List<String> remarks = new ArrayList<>();
        remarks.add(
                status.isVoter(id)
                        ? "until " + id + " has caught up, the cluster has " + (status.voters() - 1)
                                + " voters, of which " + new Quorum(status.voters() - 1).faultTolerance()
                                + " may fail"
                        : id + " is not a voter now, so quorum is not affected");
        remarks.add(
                !joiningNode.hasOldData()
                        ? "there is no data on its disk; if its volume is not mounted, mount it instead"
                        : "its old data is kept in " + joiningNode.aside());
        MemberChangePlanner.zoneWarning(status, id, !joiningNode.nonvoter()).ifPresent(remarks::add);
        remarks.add(
                joiningNode.outfit() == null
                        ? "it joins through the current members; an outdated raft.join_addr is updated"
                        : "its host lacks this cluster's agent or credentials, and is set up like "
                                + joiningNode.outfit().source());
        return new MemberChangeParameters(status.name(), status.clusterId(), List.of(joiningNode), List.of(), remarks);
    }

    /** Sets a former member up like a new host, because the version, secrets and members may have changed since it left. */
    private MemberChangeParameters planReturn(Context context, MemberChangePlanner planner) throws IOException {
        ClusterStatus status = planner.status();
        RemovedHost removed = planner.removedHost(id)
                .orElseThrow(() -> CtlException.notFound(
                        "there is no node '" + id + "' in the inventory of context " + context.name()
                                + ", and no former host of that node was found",
                        command(
                                "raftkvctl node list; if %s was a member, stop its agent, then:"
                                        + " raftkvctl join %s HOST --install",
                                id, id)));
        NodeEntry entry = removed.entry(context);
        String address = NewHostOptions.raftAddress(Objects.requireNonNullElse(
                removed.record().address(), Endpoint.parse(entry.http()).host()));
        JoiningNode joiningNode =
                planner.planJoin(entry, address, planner.returnsAsSpare(id), Optional.empty(), Optional.empty());
        List<String> remarks = new ArrayList<>();
        remarks.add(id + " is a former member; the cluster recorded its host as "
                + entry.ssh().orElseThrow());
        remarks.add(
                joiningNode.nonvoter()
                        ? id + " returns as a spare"
                        : MemberChangePlanner.describeQuorumChange(status, 1));
        MemberChangePlanner.zoneWarning(status, id, !joiningNode.nonvoter()).ifPresent(remarks::add);
        return new MemberChangeParameters(status.name(), status.clusterId(), List.of(joiningNode), List.of(), remarks);
    }

    private MemberChangeParameters planReplacement(
            Context context, MemberChangePlanner planner, NewMemberPlacement placement) throws IOException {
        ClusterStatus status = planner.status();
        NodeEntry entry = machine.entry(context, newId, placement.address(), http);
        JoiningNode joiningNode = planner.planJoin(
                entry, placement.address(), placement.nonvoter(), machine.agentPackage(), Optional.of(id));
        List<String> remarks = new ArrayList<>();
        if (placement.spare()) {
            remarks.add(newId + " joins as a spare");
        }
        placement.zoneWarning(status, Optional.of(id)).ifPresent(remarks::add);
        remarks.add(newId + " joins before " + id
                + " leaves, so the cluster never tolerates fewer failures than it does now");
        LeavingNode leavingNode = planner.planRemoval(id, wipe, false, true, remarks);
        return new MemberChangeParameters(
                status.name(), status.clusterId(), List.of(joiningNode), List.of(leavingNode), remarks);
    }
}
