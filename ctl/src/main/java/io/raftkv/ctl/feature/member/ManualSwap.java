package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.ZoneTolerance;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Implements {@code promote SPARE --instead-of VOTER}. The leader performs the swap, even if the command is interrupted. */
record ManualSwap(Invocation invocation, String spare, String voter) {
    /** @param result the report of the completed swap */
    Change change(ClusterStatus status, CommandReport result) {
        if (isDone(status)) {
            return Change.none(invocation, result);
        }
        return Change.of(invocation, plan(status), Consent.ALWAYS, () -> {
            invocation.changeMembers("promote " + spare, leader -> leader.promote(spare, voter));
            awaitEnd();
            return result;
        });
    }

    private boolean isDone(ClusterStatus status) {
        return MemberChangePlanner.member(status, spare).isVoter() && status.isSpare(voter);
    }

    private Plan plan(ClusterStatus status) {
        NodeStatus leaving = MemberChangePlanner.member(status, voter);
        if (!leaving.isVoter() || !status.isSpare(spare)) {
            throw CtlException.refused(
                    leaving.isVoter() ? spare + " is not a spare" : voter + " is not a voter",
                    leaving.isVoter() && !status.voterIds().contains(spare)
                            ? command("raftkvctl cluster placement --spare %s", spare)
                            : "raftkvctl cluster placement");
        }
        List<String> steps = new ArrayList<>(List.of("make " + voter + " a spare"));
        if (voter.equals(status.leader())) {
            steps.add(0, "transfer leadership to another voter");
        }
        steps.add(leaving.isAnsweringVoter() ? 0 : steps.size(), "make " + spare + " a voter");

        List<String> voters = new ArrayList<>(status.voterIds());
        voters.add(spare);
        Optional<String> meanwhile =
                ZoneTolerance.loss(status, voters, "during the swap").filter(any -> leaving.isAnsweringVoter());
        voters.remove(voter);
        List<String> consequences =
                new ArrayList<>(List.of(voter + " keeps its data, and the number of voters stays the same"));
        ZoneTolerance.loss(status, voters, "afterward")
                .map(loss -> loss + ". The leader restores the spread after the waiting period, if it can")
                .or(() -> meanwhile)
                .ifPresent(consequences::add);
        return new Plan("Swap " + voter + " with " + spare + " in " + status.name(), steps, consequences);
    }

    private void awaitEnd() {
        Cluster cluster = invocation.cluster();
        ClusterStatus ended = cluster.requireStatus(
                cluster.timeouts().agreement(),
                now -> now.hasLeader()
                        && now.placementOrDefault().unfinishedSwap().isEmpty(),
                () -> CtlException.timeout("the swap is not finished; the leader continues it", "raftkvctl status"));
        if (!isDone(ended)) {
            throw new CtlException(ExitCode.UNHEALTHY, "the leader canceled the swap", "raftkvctl timeline");
        }
    }
}
