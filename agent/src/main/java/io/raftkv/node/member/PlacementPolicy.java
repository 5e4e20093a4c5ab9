package io.raftkv.node.member;

import static io.raftkv.api.cluster.PlacementAction.CANCEL_SWAP;
import static io.raftkv.api.cluster.PlacementAction.FINISH_SWAP;
import static io.raftkv.api.cluster.PlacementAction.MOVE_LEADER;
import static io.raftkv.api.cluster.PlacementAction.PROMOTE_SPARE;
import static io.raftkv.api.cluster.PlacementAction.REPLACE_VOTER;
import static io.raftkv.api.cluster.PlacementAction.RESTORE_SPREAD;
import static io.raftkv.api.cluster.PlacementAction.TAKE_OUT_VOTER;
import static io.raftkv.api.cluster.PlacementReason.BROKEN_LINK;
import static io.raftkv.api.cluster.PlacementReason.MANUAL_TRANSFER;
import static io.raftkv.api.cluster.PlacementReason.MEMBERSHIP_CHANGE;
import static io.raftkv.api.cluster.PlacementReason.MEMBER_FAILED;
import static io.raftkv.api.cluster.PlacementReason.NO_READY_SPARE;
import static io.raftkv.api.cluster.PlacementReason.NO_READY_VOTER;
import static io.raftkv.api.cluster.PlacementReason.VOTER_RETURNED;
import static io.raftkv.api.cluster.PlacementReason.WAITING_PERIOD;
import static io.raftkv.node.member.PlacementState.ids;

import io.raftkv.api.cluster.PlacementAction;
import io.raftkv.api.cluster.PlacementReason;
import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.api.cluster.SwapCause;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.node.cluster.MemberIntent;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the leader's next step, without side effects ({@code docs/internals/replication.md}). In order, it finishes a
 * swap, replaces a failed voter, restores the spread over zones, and moves the leader.
 */
record PlacementPolicy(PlacementState state) {
    /** Returns empty if there is nothing to do. */
    Optional<PlacementStep> next() {
        Optional<VoterSwap> unfinished = state.placement().unfinishedSwap();
        if (unfinished.isPresent()) {
            return unfinished.map(this::continueSwap);
        }
        Optional<PlacementStep> swap = replaceFailed(state.voters()).or(this::restoreSpread);
        // An election would restart the swap's waiting period.
        if (swap.filter(step -> !step.waits() || step.reason() == WAITING_PERIOD)
                .isPresent()) {
            return swap;
        }
        return moveLeader().filter(step -> swap.isEmpty() || !step.waits()).or(() -> swap);
    }

    private PlacementStep continueSwap(VoterSwap swap) {
        MemberState voter =
                state.member(swap.voter()).filter(MemberState::isStaying).orElse(null);
        MemberState spare =
                state.member(swap.spare()).filter(MemberState::isStaying).orElse(null);
        boolean exchanged = !state.placement().spares().contains(swap.spare());
        if (voter == null || spare == null || (exchanged && voter.intent() != MemberIntent.NONVOTER)) {
            return step(CANCEL_SWAP, swap).because(MEMBERSHIP_CHANGE, List.of());
        }
        if (exchanged) {
            // A spare that fails before its promotion leaves a vacancy, like a failed voter.
            return spare.votes() && voter.configured() && !voter.votes()
                    ? step(FINISH_SWAP, swap)
                    : replaceFailed(List.of(spare))
                            .orElse(step(FINISH_SWAP, swap).because(MEMBERSHIP_CHANGE, List.of()));
        }
        if (!voter.votes()) {
            return step(TAKE_OUT_VOTER, swap);
        }
        if (spare.votes() ? spare.hasFailed() : spare.health() != MemberHealth.STABLE) {
            return cancelOnceConfirmed(swap, NO_READY_SPARE, spare);
        }
        if (spare.votes()) {
            return voter.id().equals(state.leader()) ? leaveLeadership() : step(TAKE_OUT_VOTER, swap);
        }
        // A failed voter leaves first, because an additional voter would raise the quorum while it still counts.
        if (voter.hasFailed()) {
            return state.isConfirmed(voter)
                    ? step(TAKE_OUT_VOTER, swap)
                    : step(TAKE_OUT_VOTER, swap).because(WAITING_PERIOD, List.of());
        }
        if (swap.cause() == SwapCause.FAILURE) {
            return step(CANCEL_SWAP, swap).because(VOTER_RETURNED, List.of());
        }
        return state.voters().stream()
                .filter(other -> other.hasFailed() && swap.cause() == SwapCause.SPREAD)
                .findFirst()
                .map(failed -> cancelOnceConfirmed(swap, MEMBER_FAILED, failed))
                .orElse(step(PROMOTE_SPARE, swap));
    }

    private PlacementStep cancelOnceConfirmed(VoterSwap swap, PlacementReason reason, MemberState member) {
        return step(state.isConfirmed(member) ? CANCEL_SWAP : FINISH_SWAP, swap).because(reason, List.of(member.id()));
    }

    /** Chooses the successor of a leader that is giving up its vote. */
    private PlacementStep leaveLeadership() {
        return state.voters().stream()
                .filter(voter -> voter.isReady() && !voter.id().equals(state.leader()))
                .min(Comparator.comparing(this::hasBrokenLink).thenComparing(voter -> !isInPreferredZone(voter)))
                .map(voter -> transferTo(voter.id(), 0))
                .orElse(transferTo(null, 0).because(NO_READY_VOTER, List.of()));
    }

    private Optional<PlacementStep> replaceFailed(List<MemberState> seats) {
        return seats.stream()
                .filter(voter -> voter.hasFailed()
                        && voter.isStaying()
                        && !state.spares().isEmpty())
                .max(Comparator.comparingLong(MemberState::heldMillis))
                .map(voter -> {
                    String spare = bestSpare().map(MemberState::id).orElse(null);
                    long remaining = Math.max(0, state.placement().swapAfterMs() - voter.heldMillis());
                    PlacementStep step = PlacementStep.of(REPLACE_VOTER, voter.id(), spare, remaining);
                    return spare == null ? step.because(NO_READY_SPARE, ids(state.spares())) : whenDue(step);
                });
    }

    /** Prefers a spare that reaches all voters, and then the zone with the fewest working voters. No zone comes last. */
    private Optional<MemberState> bestSpare() {
        List<String> occupied = zonesOf(state.select(voter -> voter.votes() && !voter.hasFailed()));
        return state.spares().stream()
                .filter(MemberState::isReady)
                .min(Comparator.comparing(this::hasBrokenLink)
                        .thenComparing(spare -> state.zoneOf(spare) == null)
                        .thenComparingLong(spare -> occupied.stream()
                                .filter(zone -> zone.equals(state.zoneOf(spare)))
                                .count()));
    }

    private Optional<PlacementStep> restoreSpread() {
        List<String> zones = zonesOf(state.select(voter -> voter.votes() && !voter.hasFailed() && voter.isStaying()));
        if (zones.size() < Math.max(2, state.voters().size())) {
            return Optional.empty();
        }
        // A zone gives up a vote only if it has at least two, so the leader can keep its own.
        List<MemberState> surplus = state.voters().stream()
                .filter(voter -> state.zoneOf(voter).equals(ZoneSpread.mostCrowded(zones)))
                .filter(voter -> !voter.id().equals(state.leader()))
                .sorted(Comparator.comparing(MemberState::health).thenComparing(voter -> !hasBrokenLink(voter)))
                .toList();
        return surplus.stream()
                .flatMap(voter ->
                        spareForSpread(zones, sparesInPlaceOf(voter))
                                .map(spare -> whenDue(spreadWith(voter, spare)))
                                .stream())
                .findFirst()
                .or(() -> spareForSpread(zones, state.spares())
                        .map(spare -> notReady(spreadWith(surplus.get(0), spare), spare, NO_READY_SPARE)));
    }

    /** Returns the ready spares that reach all other voters. */
    private List<MemberState> sparesInPlaceOf(MemberState voter) {
        return state.spares().stream()
                .filter(spare -> spare.isReady() && List.of(voter.id()).containsAll(state.unlinkedVoters(spare)))
                .toList();
    }

    private Optional<MemberState> spareForSpread(List<String> voterZones, List<MemberState> spares) {
        return ZoneSpread.nextSpare(voterZones, zonesOf(spares))
                .flatMap(zone -> bestCandidate(spares.stream().filter(spare -> zone.equals(state.zoneOf(spare)))));
    }

    private PlacementStep spreadWith(MemberState voter, MemberState spare) {
        return PlacementStep.of(RESTORE_SPREAD, voter.id(), spare.id(), remainingWait(spare));
    }

    private Optional<PlacementStep> moveLeader() {
        if (state.placement().leaderZone() == null
                || state.member(state.leader()).filter(this::isInPreferredZone).isPresent()) {
            return Optional.empty();
        }
        MemberState target = bestCandidate(state.voters().stream().filter(this::isInPreferredZone))
                .orElse(null);
        if (target == null) {
            return Optional.of(transferTo(null, 0).because(NO_READY_VOTER, List.of()));
        }
        PlacementStep step = transferTo(target.id(), remainingWait(target));
        if (state.leaderIsChosen()) {
            return Optional.of(step.because(MANUAL_TRANSFER, List.of()));
        }
        return Optional.of(
                target.isReady() && !hasBrokenLink(target) ? whenDue(step) : notReady(step, target, NO_READY_VOTER));
    }

    private Optional<MemberState> bestCandidate(Stream<MemberState> candidates) {
        return candidates.min(Comparator.comparing((MemberState member) -> !member.isReady())
                .thenComparing(this::hasBrokenLink)
                .thenComparingLong(this::remainingWait));
    }

    private long remainingWait(MemberState member) {
        long wait = FailureCounter.waitMillis(state.placement().swapAfterMs(), member.failures());
        return Math.max(0, wait - (member.health() == MemberHealth.STABLE ? member.heldMillis() : 0));
    }

    private PlacementStep notReady(PlacementStep step, MemberState candidate, PlacementReason reason) {
        return candidate.isReady() && hasBrokenLink(candidate)
                ? step.because(BROKEN_LINK, state.unlinkedVoters(candidate))
                : step.because(reason, List.of(candidate.id()));
    }

    private PlacementStep whenDue(PlacementStep step) {
        return step.because(state.operatorActivity().orElse(step.remainingMs() > 0 ? WAITING_PERIOD : null), List.of());
    }

    private boolean hasBrokenLink(MemberState member) {
        return !state.unlinkedVoters(member).isEmpty();
    }

    private boolean isInPreferredZone(MemberState member) {
        return state.zoneOf(member) != null
                && state.zoneOf(member).equals(state.placement().leaderZone());
    }

    private List<String> zonesOf(List<MemberState> members) {
        return members.stream().map(state::zoneOf).filter(Objects::nonNull).toList();
    }

    private PlacementStep transferTo(String target, long remainingMillis) {
        return PlacementStep.of(MOVE_LEADER, state.leader(), target, remainingMillis);
    }

    private static PlacementStep step(PlacementAction action, VoterSwap swap) {
        return PlacementStep.of(action, swap.voter(), swap.spare(), 0);
    }
}
