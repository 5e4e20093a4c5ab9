package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.SwapWait;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.command.Condition;
import io.raftkv.command.Mutation;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.FormatCompatibilityChecker;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.PlacementStore;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Swaps the roles of a failed voter and a spare ({@code docs/internals/replication.md}). Every step is derived from the
 * replicated state, so any leader can finish a swap. Runs as a periodic leader task.
 */
public final class VoterSwapProcedure {
    private static final Logger log = LoggerFactory.getLogger(VoterSwapProcedure.class);

    private final PlacementStore store;
    private final ClusterView view;
    private final MembershipWriter changes;
    private final LeadershipTransferProcedure transfer;
    private final Supplier<Optional<SwapWait.Reason>> operatorActivity;
    private final Consumer<VoterSwap> listener;
    private final MemberStability failures;

    private volatile SwapWait waiting;

    /**
     * @param operatorActivity the lease or operation that keeps a swap from starting
     * @param listener receives each swap that this node finishes
     */
    public VoterSwapProcedure(
            PlacementStore store,
            ClusterView view,
            MembershipWriter changes,
            LeadershipTransferProcedure transfer,
            Supplier<Optional<SwapWait.Reason>> operatorActivity,
            Consumer<VoterSwap> listener,
            LongSupplier nanoClock) {
        this.store = store;
        this.view = view;
        this.changes = changes;
        this.transfer = transfer;
        this.operatorActivity = operatorActivity;
        this.listener = listener;
        this.failures = new MemberStability(nanoClock);
    }

    /** Returns the reason that a failed voter has not been swapped, or {@code null}. */
    SwapWait waiting() {
        return waiting;
    }

    /** Takes the next step. The caller must be the leader, and must have applied all earlier entries. */
    void advance(Placement placement) {
        Set<String> failed = view.failedMembers();
        failures.observe(changes.engine().status().term(), failed);
        List<Mutation> outdated = store.outdatedSpareRecords();
        if (!outdated.isEmpty()) {
            changes.write(List.of(), outdated.toArray(Mutation[]::new));
        }
        Optional<VoterSwap> unfinished = placement.unfinishedSwap();
        // A spare that fails before its promotion leaves a vacancy, like a failed voter.
        Stream<String> seats = unfinished.isEmpty()
                ? view.voters().stream().map(VoterLiveness::id)
                : Stream.of(unfinished.get().spare())
                        .filter(spare -> !placement.spares().contains(spare));
        Optional<String> vacancy = seats.filter(id -> failed.contains(id) && isStaying(id))
                .filter(id -> !placement.spares().isEmpty())
                .max(Comparator.comparingLong(failures::millisOf));
        SwapWait obstacle = vacancy.flatMap(voter -> obstacle(voter, placement)).orElse(null);
        waiting = obstacle;
        if (vacancy.isPresent() && obstacle == null) {
            bestSpare(vacancy.get(), placement).ifPresent(spare -> begin(new VoterSwap(vacancy.get(), spare, null)));
        } else {
            unfinished.ifPresent(swap -> resume(swap, placement, failed));
        }
    }

    private Optional<SwapWait> obstacle(String voter, Placement placement) {
        long remaining = Math.max(0, placement.swapAfterMs() - failures.millisOf(voter));
        List<String> old = FormatCompatibilityChecker.incompatibleMembers(AgentFormats.WITH_SWAP, store.directory());
        if (!old.isEmpty()) {
            return Optional.of(new SwapWait(voter, SwapWait.Reason.OLD_VERSION, remaining, old));
        }
        if (bestSpare(voter, placement).isEmpty()) {
            return Optional.of(new SwapWait(voter, SwapWait.Reason.NO_READY_SPARE, remaining, placement.spares()));
        }
        return operatorActivity
                .get()
                .or(() -> Optional.of(SwapWait.Reason.WAITING_PERIOD).filter(period -> remaining > 0))
                .map(reason -> new SwapWait(voter, reason, remaining, List.of()));
    }

    /** Returns the ready spare whose zone has the fewest other voters. A spare without a zone comes last. */
    private Optional<String> bestSpare(String failedVoter, Placement placement) {
        Map<String, String> zones = placement.zones();
        List<String> occupied = view.voters().stream()
                .map(VoterLiveness::id)
                .filter(id -> !id.equals(failedVoter))
                .map(zones::get)
                .toList();
        return placement.spares().stream()
                .filter(view.readyMembers()::contains)
                .min(Comparator.comparing((String spare) -> !zones.containsKey(spare))
                        .thenComparingLong(spare -> occupied.stream()
                                .filter(zone -> zone != null && zone.equals(zones.get(spare)))
                                .count()));
    }

    private void begin(VoterSwap swap) {
        changes.write(List.of(), PlacementStore.put(PlacementRecords.SWAP, swap));
        log.warn("voter swap started voter={} spare={}", swap.voter(), swap.spare());
    }

    private void resume(VoterSwap swap, Placement placement, Set<String> failed) {
        if (!isStaying(swap.voter()) || !isStaying(swap.spare())) {
            cancel(swap, "a node has been removed");
        } else if (placement.spares().contains(swap.spare())) {
            takeOut(swap, placement, failed);
        } else if (member(swap.voter()).value().intent() != MemberIntent.NONVOTER) {
            cancel(swap, "an operator has changed the roles");
        } else {
            finishIfReconciled(swap);
        }
    }

    /** The voter leaves first, because an additional voter would raise the quorum while the failed voter still counts. */
    private void takeOut(VoterSwap swap, Placement placement, Set<String> failed) {
        PeerAddress voter = address(swap.voter());
        if (changes.engine().loggedMembership().voters().contains(voter)) {
            if (!failed.contains(swap.voter())) {
                cancel(swap, "the voter has returned");
                return;
            }
            if (failed.contains(swap.spare())) {
                // A new leader has not heard from the spare yet.
                if (failures.millisOf(swap.spare()) >= placement.swapAfterMs()) {
                    cancel(swap, "the spare has failed");
                }
                return;
            }
            QuorumGuard.checkRemoval(swap.voter(), transfer.probeVoters()).ifPresent(reason -> {
                throw new ApiException(ErrorCode.QUORUM_AT_RISK, reason);
            });
        }
        // The engine rejects this call during another change, so afterward no promotion of this node is under way.
        log.info("voter swap is taking out the voter voter={}", swap.voter());
        changes.await("taking out " + swap.voter(), changes.engine().remove(voter));
        exchangeIntents(member(swap.voter()), member(swap.spare()));
    }

    /** {@link MembershipReconciler} then promotes the spare, and adds the former voter as a nonvoter. */
    private void exchangeIntents(VersionedRecord<MemberRecord> voter, VersionedRecord<MemberRecord> spare) {
        List<Mutation> mutations = new ArrayList<>(PlacementStore.moveSpareRecord(
                spare.value().nodeId(), voter.value().nodeId()));
        mutations.add(MemberRecordCache.put(voter.value().withIntent(MemberIntent.NONVOTER)));
        mutations.add(MemberRecordCache.put(spare.value().withIntent(MemberIntent.VOTER)));
        changes.write(List.of(unchanged(voter), unchanged(spare)), mutations.toArray(Mutation[]::new));
        log.info(
                "voter swap has exchanged the roles voter={} spare={}",
                voter.value().nodeId(),
                spare.value().nodeId());
    }

    private void finishIfReconciled(VoterSwap swap) {
        Membership membership = changes.engine().status().membership();
        if (membership.voters().contains(address(swap.spare()))
                && membership.nonvoters().contains(address(swap.voter()))) {
            VoterSwap finished = new VoterSwap(swap.voter(), swap.spare(), System.currentTimeMillis());
            changes.write(List.of(), PlacementStore.put(PlacementRecords.SWAP, finished));
            log.warn("voter swap finished voter={} spare={}", swap.voter(), swap.spare());
            listener.accept(finished);
        }
    }

    /** {@link MembershipReconciler} then gives each node the role of its intent. */
    private void cancel(VoterSwap swap, String reason) {
        changes.write(List.of(), PlacementStore.delete(PlacementRecords.SWAP));
        log.warn("voter swap canceled voter={} spare={} reason=\"{}\"", swap.voter(), swap.spare(), reason);
    }

    private static Condition unchanged(VersionedRecord<MemberRecord> member) {
        return new Condition.RevisionIs(
                MemberRecordCache.memberKey(member.value().nodeId()), member.revision());
    }

    private boolean isStaying(String id) {
        return member(id) != null && member(id).value().intent() != MemberIntent.LEAVING;
    }

    private VersionedRecord<MemberRecord> member(String id) {
        return store.directory().contents().members().get(id);
    }

    private PeerAddress address(String id) {
        return PeerAddress.parse(member(id).value().address());
    }
}
