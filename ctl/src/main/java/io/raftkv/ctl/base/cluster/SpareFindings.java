package io.raftkv.ctl.base.cluster;

import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.JOIN;
import static io.raftkv.ctl.base.remedy.ActionKind.PROMOTE;
import static io.raftkv.ctl.base.remedy.ActionKind.REMOVE;
import static io.raftkv.ctl.base.remedy.ActionKind.REPLACE;
import static io.raftkv.ctl.base.remedy.ActionKind.WAIT;

import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.SwapWait;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.remedy.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports the leader's swaps of failed voters with spares, and what they are waiting for. */
record SpareFindings(ClusterStatus status) {
    static List<ClusterFinding> of(ClusterStatus status) {
        Placement placement = status.placementOrDefault();
        SpareFindings findings = new SpareFindings(status);
        return Stream.of(
                        Optional.ofNullable(placement.waiting()).map(findings::waiting),
                        Optional.ofNullable(placement.swap()).flatMap(findings::latest),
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
        String members = String.join(", ", wait.members());
        if (wait.reason() == null) {
            return waiting(wait, "is waiting", INSPECT.run("raftkvctl cluster nodes -o json"));
        }
        return switch (wait.reason()) {
            case WAITING_PERIOD ->
                waiting(wait, "begins in " + HumanDuration.format(Duration.ofMillis(wait.remainingMs())), awaitSwap());
            case LEASE -> waiting(wait, "is waiting for the operation lease", INSPECT.run("raftkvctl lease show"));
            case OPERATION -> waiting(wait, "is waiting for an unfinished operation", INSPECT.run("raftkvctl op list"));
            case OLD_VERSION ->
                waiting(
                        wait,
                        "is impossible, because the agent on " + members + " is too old",
                        manualSwap(wait.voter()));
            case NO_READY_SPARE ->
                waiting(
                        wait,
                        "needs a spare that is up, caught up, not drained and has disk space",
                        INSPECT.instruct("check " + members));
        };
    }

    private static ClusterFinding waiting(SwapWait wait, String state, Remedy remedy) {
        return warning(
                FindingCode.SWAP_WAITING,
                wait.voter(),
                "this voter has failed, and its swap with a spare " + state,
                remedy);
    }

    private Remedy manualSwap(String voter) {
        Remedy repair = INSPECT.instruct("check whether " + voter + " can be repaired");
        return status.standby()
                .map(spare -> repair.orIfLost(List.of(voter), REMOVE.on(voter).then(PROMOTE.on(spare.id()))))
                .orElse(repair);
    }

    /** A finished swap is reported for as long as the former voter is down. */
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
                .filter(node -> status.isSpare(voter) && !node.answersLeader())
                .map(node -> warning(
                        FindingCode.VOTER_SWAPPED,
                        voter,
                        swap.spare() + " took over this node's vote at "
                                + Instant.ofEpochMilli(swap.finishedMs()).truncatedTo(ChronoUnit.SECONDS),
                        INSPECT.instruct("repair " + voter + ", which then returns as a spare")
                                .orIfLost(List.of(voter), REPLACE.on(voter))));
    }

    private static Remedy awaitSwap() {
        return WAIT.run("raftkvctl wait --for=healthy --timeout 15m");
    }

    private static ClusterFinding warning(FindingCode code, String node, String evidence, Remedy remedy) {
        return new ClusterFinding(FindingSeverity.WARNING, code, node, evidence, remedy);
    }
}
