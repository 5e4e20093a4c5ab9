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
 * Decides the leader's next step, without side effects. In order, it finishes a
 * swap, replaces a failed voter, restores the spread over zones, and moves the leader.
 */
record PlacementPolicy(PlacementState state) {
    /** Returns empty if there is nothing to do. */
    Optional<PlacementStep> next() {
        VoterSwap unfinished = state.placement().unfinishedSwap().orElse(null);
        if (unfinished != null) {
            return Optional.of(continueSwap(unfinished));
        }
        Optional<PlacementStep> swap = newSwap();
        if (swap.isEmpty()) {
            return moveLeader();
        }
        // An election would restart the swap's waiting period.
        if (!swap.get().waits() || swap.get().reason() == WAITING_PERIOD) {
            return swap;
        }
        // The swap is blocked, so a transfer that is due goes first.
        Optional<PlacementStep> transfer = moveLeader();
        if (transfer.isPresent() && !transfer.get().waits()) {
            return transfer;
        }
        return swap;
    }

    private PlacementStep continueSwap(VoterSwap swap) {
        MemberState voter = state.member(swap.voter()).orElse(null);
        MemberState spare = state.member(swap.spare()).orElse(null);
        if (voter == null || spare == null || !voter.isStaying() || !spare.isStaying()) {
            return step(CANCEL_SWAP, swap).because(MEMBERSHIP_CHANGE, List.of());
        }
        if (!state.placement().spares().contains(spare.id())) {
            return afterRolesWereExchanged(swap, voter, spare);
        }
        if (!voter.votes()) {
            return step(TAKE_OUT_VOTER, swap);
        }
        if (spare.votes()) {
            return whileBothVote(swap, voter, spare);
        }
        return beforeAnyVoteHasMoved(swap, voter, spare);
    }

    private PlacementStep beforeAnyVoteHasMoved(VoterSwap swap, MemberState voter, MemberState spare) {
        if (spare.health() != MemberHealth.STABLE) {
            return cancelOnceConfirmed(swap, NO_READY_SPARE, spare);
        }
        // A failed voter leaves first, because an additional voter would raise the quorum while it still counts.
        if (voter.hasFailed() && state.isConfirmed(voter)) {
            return step(TAKE_OUT_VOTER, swap);
        }
        if (voter.hasFailed()) {
            return step(TAKE_OUT_VOTER, swap).because(WAITING_PERIOD, List.of());
        }
        if (swap.cause() == SwapCause.FAILURE) {
            return step(CANCEL_SWAP, swap).because(VOTER_RETURNED, List.of());
        }
        List<MemberState> failed = state.select(other -> other.votes() && other.hasFailed());
        if (swap.cause() == SwapCause.SPREAD && !failed.isEmpty()) {
            return cancelOnceConfirmed(swap, MEMBER_FAILED, failed.get(0));
        }
        return step(PROMOTE_SPARE, swap);
    }

    private PlacementStep whileBothVote(VoterSwap swap, MemberState voter, MemberState spare) {
        if (spare.hasFailed()) {
            return cancelOnceConfirmed(swap, NO_READY_SPARE, spare);
        }
        if (voter.id().equals(state.leader())) {
            return leaveLeadership();
        }
        return step(TAKE_OUT_VOTER, swap);
    }

    private PlacementStep afterRolesWereExchanged(VoterSwap swap, MemberState voter, MemberState spare) {
        if (voter.intent() != MemberIntent.NONVOTER) {
            return step(CANCEL_SWAP, swap).because(MEMBERSHIP_CHANGE, List.of());
        }
        if (spare.votes() && voter.configured() && !voter.votes()) {
            return step(FINISH_SWAP, swap);
        }
        // A spare that fails before its promotion leaves a vacancy, like a failed voter.
        if (isReplaceable(spare)) {
            return replace(spare);
        }
        return step(FINISH_SWAP, swap).because(MEMBERSHIP_CHANGE, List.of());
    }

    private PlacementStep cancelOnceConfirmed(VoterSwap swap, PlacementReason reason, MemberState member) {
        return step(state.isConfirmed(member) ? CANCEL_SWAP : FINISH_SWAP, swap).because(reason, List.of(member.id()));
    }

    /** Chooses the successor of a leader that is giving up its vote. */
    private PlacementStep leaveLeadership() {
        Optional<MemberState> successor = state.voters().stream()
                .filter(voter -> voter.isReady() && !voter.id().equals(state.leader()))
                .min(Comparator.comparing(this::hasBrokenLink).thenComparing(voter -> !isInPreferredZone(voter)));
        if (successor.isEmpty()) {
            return transferTo(null, 0).because(NO_READY_VOTER, List.of());
        }
        return transferTo(successor.get().id(), 0);
    }

    private Optional<PlacementStep> newSwap() {
        Optional<MemberState> longestFailed = state.voters().stream()
                .filter(this::isReplaceable)
                .max(Comparator.comparingLong(MemberState::heldMillis));
        if (longestFailed.isPresent()) {
            return Optional.of(replace(longestFailed.get()));
        }
        return restoreSpread();
    }

    private boolean isReplaceable(MemberState member) {
        return member.hasFailed() && member.isStaying() && !state.spares().isEmpty();
    }

    private PlacementStep replace(MemberState failed) {
        long remaining = Math.max(0, state.placement().swapAfterMs() - failed.heldMillis());
        Optional<MemberState> spare = bestSpare();
        if (spare.isEmpty()) {
            return PlacementStep.of(REPLACE_VOTER, failed.id(), null, remaining)
                    .because(NO_READY_SPARE, ids(state.spares()));
        }
        return whenDue(PlacementStep.of(REPLACE_VOTER, failed.id(), spare.get().id(), remaining));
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
        for (MemberState voter : surplus) {
            Optional<MemberState> spare = spareForSpread(zones, sparesInPlaceOf(voter));
            if (spare.isPresent()) {
                return Optional.of(whenDue(spreadWith(voter, spare.get())));
            }
        }
        // No spare can take a vote now, so the step only names the obstacle.
        return spareForSpread(zones, state.spares())
                .map(spare -> notReady(spreadWith(surplus.get(0), spare), spare, NO_READY_SPARE));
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
        if (state.placement().leaderZone() == null) {
            return Optional.empty();
        }
        if (state.member(state.leader()).filter(this::isInPreferredZone).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(transferToPreferredZone());
    }

    private PlacementStep transferToPreferredZone() {
        MemberState target = bestCandidate(state.voters().stream().filter(this::isInPreferredZone))
                .orElse(null);
        if (target == null) {
            return transferTo(null, 0).because(NO_READY_VOTER, List.of());
        }
        PlacementStep step = transferTo(target.id(), remainingWait(target));
        if (state.leaderIsChosen()) {
            return step.because(MANUAL_TRANSFER, List.of());
        }
        if (!target.isReady() || hasBrokenLink(target)) {
            return notReady(step, target, NO_READY_VOTER);
        }
        return whenDue(step);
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
        if (state.operatorActivity().isPresent()) {
            return step.because(state.operatorActivity().get(), List.of());
        }
        return step.remainingMs() > 0 ? step.because(WAITING_PERIOD, List.of()) : step;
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
