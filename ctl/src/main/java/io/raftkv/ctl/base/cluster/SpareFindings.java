package io.raftkv.ctl.base.cluster;

import static io.raftkv.ctl.base.remedy.ActionKind.CHECK_NETWORK;
import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.JOIN;
import static io.raftkv.ctl.base.remedy.ActionKind.PROMOTE;
import static io.raftkv.ctl.base.remedy.ActionKind.WAIT;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementAction;
import io.raftkv.api.cluster.PlacementReason;
import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.api.cluster.SwapWait;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.ctl.base.remedy.Remedy;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports the leader's swaps of voters with spares, and what they are waiting for. These findings give no advice about a
 * failed member. The member's own finding does, and its remedy is the same before and after the swap.
 */
record SpareFindings(ClusterStatus status) {
    static List<ClusterFinding> of(ClusterStatus status) {
        Placement placement = status.placementOrDefault();
        SpareFindings findings = new SpareFindings(status);
        return Stream.of(
                        Optional.ofNullable(placement.waiting()).map(findings::waiting),
                        Optional.ofNullable(placement.swap()).flatMap(findings::latest),
                        Optional.ofNullable(placement.next())
                                .filter(step -> step.action() == PlacementAction.RESTORE_SPREAD)
                                .map(findings::notSpread),
                        findings.soleVoter(placement))
                .flatMap(Optional::stream)
                .toList();
    }

    /** A recovery or a removal can leave spares with a single voter, whose failure ends the quorum that a swap needs. */
    private Optional<ClusterFinding> soleVoter(Placement placement) {
        if (status.voters() != 1
                || !status.hasLeader()
                || placement.spares().isEmpty()
                || placement.unfinishedSwap().isPresent()) {
            return Optional.empty();
        }
        Remedy addVoter = status.standby()
                .filter(any -> placement.spares().size() >= 2)
                .map(spare -> PROMOTE.on(spare.id()))
                .orElse(JOIN.on("ID"));
        return Optional.of(warning(
                FindingCode.NO_REDUNDANCY,
                null,
                status.leader() + " is the only voter, so no spare can take over if it fails",
                addVoter.comment("continue until there are three voters")));
    }

    private ClusterFinding waiting(SwapWait wait) {
        return warning(
                FindingCode.SWAP_WAITING,
                wait.voter(),
                "this voter has failed, and its swap with a spare "
                        + PlacementStepText.state(wait.reason(), wait.remainingMs(), wait.members()),
                remedy(
                        wait.reason(),
                        wait.members(),
                        status.placementOrDefault().next()));
    }

    private ClusterFinding notSpread(PlacementStep step) {
        return warning(
                FindingCode.VOTERS_NOT_SPREAD,
                null,
                "one zone has too many voters; " + PlacementStepText.of(step),
                step.reason() == PlacementReason.WAITING_PERIOD
                        ? WAIT.instruct("wait for the swap")
                                .or(command(
                                        "or swap now: raftkvctl promote %s --instead-of %s", step.to(), step.from()))
                        : remedy(step.reason(), step.members(), step));
    }

    /**
     * Returns the remedy for the obstacle to a swap, or {@code null} if there is nothing to do but repair a failed member.
     *
     * @param step {@code null} if the leader has not reported its next step
     */
    private Remedy remedy(PlacementReason reason, List<String> members, PlacementStep step) {
        if (reason == null) {
            return INSPECT.run("raftkvctl cluster placement");
        }
        return switch (reason) {
            case WAITING_PERIOD -> null;
            case LEASE -> INSPECT.run("raftkvctl lease show");
            case OPERATION -> INSPECT.run("raftkvctl op list");
            case BROKEN_LINK ->
                CHECK_NETWORK.instruct("check the network between " + step.to() + " and " + String.join(", ", members));
            default ->
                status.members().stream().anyMatch(node -> members.contains(node.id()) && node.isUp())
                        ? INSPECT.instruct("check " + String.join(", ", members))
                        : null;
        };
    }

    /** A finished swap is reported until the former voter responds to the leader again. */
    private Optional<ClusterFinding> latest(VoterSwap swap) {
        String voter = swap.voter();
        if (swap.finishedMs() == null) {
            return Optional.of(warning(
                    FindingCode.SWAP_UNFINISHED,
                    null,
                    "the leader is swapping " + voter + " with the spare " + swap.spare(),
                    awaitSwap()));
        }
        return status.member(voter)
                .filter(node -> status.isSpare(voter) && !node.answersLeader() && !swap.returned())
                .map(node -> warning(
                        FindingCode.VOTER_SWAPPED,
                        voter,
                        swap.spare() + " took over this node's vote at "
                                + Instant.ofEpochMilli(swap.finishedMs()).truncatedTo(ChronoUnit.SECONDS),
                        node.isUp() && !node.isOut() ? ClusterHealthEvaluator.checkLink(node) : null));
    }

    static Remedy awaitSwap() {
        return WAIT.run("raftkvctl wait --for=healthy --timeout 15m");
    }

    private static ClusterFinding warning(FindingCode code, String node, String evidence, Remedy remedy) {
        return new ClusterFinding(FindingSeverity.WARNING, code, node, evidence, remedy);
    }
}
