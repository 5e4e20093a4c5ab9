package io.raftkv.ctl.feature.member;

import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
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

/** Implements {@code raftkvctl promote}, which promotes a nonvoter to a voter. */
@Command(
        name = "promote",
        description = "Promote an up-to-date nonvoter to a voter (safe to repeat).",
        footer = {"raftkvctl promote node4", "raftkvctl promote node4 --instead-of node2"})
public final class PromoteCommand extends SetupCommand {
    @Parameters(paramLabel = "ID", description = "Node ID.")
    private String id;

    @Option(
            names = "--instead-of",
            paramLabel = "VOTER",
            description =
                    "Swap the spare with this voter now, even if the voter is healthy. The voter becomes a spare.")
    private String insteadOf;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        ClusterStatus status = MemberChangePlanner.statusAfterElection(invocation);
        CommandReport voting = report(new PromoteResponse(id, "Voter", "up"));
        if (insteadOf != null) {
            return new ManualSwap(invocation, id, insteadOf).change(status, voting);
        }
        if (status.hasLeader() && status.isVoter(id) && status.require(id).replicates()) {
            return Change.none(invocation, voting);
        }
        List<String> consequences = new ArrayList<>();
        MemberChangePlanner.zoneWarning(status, id, true).ifPresent(consequences::add);
        consequences.add(MemberChangePlanner.describeQuorumChange(status, 1));
        Plan plan = new Plan(
                "Promote " + id + " in " + invocation.context().name(),
                List.of("make " + id + " a voter, if it is at most 100 entries behind"),
                consequences);
        return Change.of(
                invocation,
                plan,
                Consent.ALWAYS,
                () -> report(invocation.changeMembers("promote " + id, leader -> leader.promote(id, null))));
    }

    private static CommandReport report(PromoteResponse response) {
        return CommandReport.of("NodePromoted", response)
                .line(response.nodeId(), "  ", response.suffrage(), "  ", response.status())
                .name(response.nodeId());
    }
}
