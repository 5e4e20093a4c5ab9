package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plans the join of a host on which the agent must be installed first.
 *
 * @param requireEmpty whether to refuse a host that has data, instead of setting the data aside
 */
record HostJoin(Invocation invocation, NamedHost host, NewMemberPlacement placement, boolean requireEmpty) {
    Change change(ClusterStatus status) throws IOException {
        String id = placement.id();
        JoiningNode joiningNode = new MemberChangePlanner(invocation, status)
                .planJoin(host.entry(), host.address(), placement.nonvoter(), host.agent(), Optional.empty());
        if (placement.isInEffect(status) && invocation.context().node(id).isPresent()) {
            CommandReport report = MemberChangeOperation.unchanged(status.name(), List.of(id));
            return Change.none(invocation, report.line(id, " is already a member"));
        }
        List<String> remarks = new ArrayList<>();
        placement.zoneWarning(status, Optional.empty()).ifPresent(remarks::add);
        if (!status.isVoter(id)) {
            remarks.add(placement.describeResultingVoters(status));
        }
        if (joiningNode.hasOldData()) {
            if (requireEmpty) {
                throw CtlException.refused(
                        id + " is not a member, but its host has data",
                        command(
                                        "to set the data aside and add the node: raftkvctl join %s %s --install",
                                        id, host.address())
                                + (placement.spare() ? " --spare" : ""));
            }
            remarks.add("the node's existing data is kept in " + joiningNode.aside());
        }
        MemberChangeParameters requested =
                new MemberChangeParameters(status.name(), status.clusterId(), List.of(joiningNode), List.of(), remarks);
        return new MemberChangeOperation(invocation)
                .change(requested, false, () -> placement.save(invocation.client()));
    }
}
