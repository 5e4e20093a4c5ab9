package io.raftkv.node.member;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.SwapWait;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.PlacementStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The periodic leader task that swaps failed voters with spares, and returns leadership to the preferred zone. */
public final class PlacementTask implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(PlacementTask.class);

    private final NodeIdentity self;
    private final PlacementStore store;
    private final ClusterView view;
    private final MembershipWriter changes;
    private final LeadershipTransferProcedure transfer;
    private final BooleanSupplier leads;
    private final BooleanSupplier leaseActive;
    private final VoterSwapProcedure swaps;
    private final MemberStability readiness;

    /** @param leads whether this node is the leader of an open epoch, and has applied all entries from earlier terms */
    public PlacementTask(
            NodeIdentity self,
            PlacementStore store,
            ClusterView view,
            MembershipWriter changes,
            LeadershipTransferProcedure transfer,
            BooleanSupplier leads,
            BooleanSupplier leaseActive,
            Consumer<VoterSwap> swapListener,
            LongSupplier nanoClock) {
        this.self = self;
        this.store = store;
        this.view = view;
        this.changes = changes;
        this.transfer = transfer;
        this.leads = leads;
        this.leaseActive = leaseActive;
        this.swaps =
                new VoterSwapProcedure(store, view, changes, transfer, this::operatorActivity, swapListener, nanoClock);
        this.readiness = new MemberStability(nanoClock);
    }

    @Override
    public void run() {
        store.read().filter(any -> leads.getAsBoolean()).ifPresent(placement -> {
            swaps.advance(placement);
            returnLeadership(store.read().orElse(placement));
        });
    }

    /** Returns the member list with the placement. The list includes a voter that a swap has briefly taken out. */
    NodesResponse nodes() {
        Optional<Placement> placement = store.read();
        NodesResponse members =
                view.nodes(placement.flatMap(Placement::unfinishedSwap).map(VoterSwap::voter));
        return new NodesResponse(
                members.nodes(),
                members.count(),
                members.removed(),
                placement
                        .map(each -> changes.isLeader() ? each.withWaiting(swaps.waiting()) : each)
                        .orElse(null));
    }

    JoinRequest withRole(JoinRequest request) {
        return store.withRole(request);
    }

    /** Keeps the next term's leader in place, even outside the preferred zone. */
    void beforeManualTransfer() {
        if (store.read().map(Placement::leaderZone).isPresent()) {
            long next = changes.engine().status().term() + 1;
            changes.write(
                    List.of(),
                    PlacementStore.put(PlacementRecords.MANUAL_TRANSFER, new PlacementRecords.ManualTransfer(next)));
        }
    }

    private Optional<SwapWait.Reason> operatorActivity() {
        if (leaseActive.getAsBoolean()) {
            return Optional.of(SwapWait.Reason.LEASE);
        }
        return store.records().hasUnfinishedOperation(self) ? Optional.of(SwapWait.Reason.OPERATION) : Optional.empty();
    }

    private void returnLeadership(Placement placement) {
        String zone = placement.leaderZone();
        long term = changes.engine().status().term();
        boolean mayReturn = zone != null
                && !zone.equals(placement.zones().get(self.nodeId()))
                && placement.unfinishedSwap().isEmpty()
                && !store.isManuallyChosen(term)
                && operatorActivity().isEmpty();
        readiness.observe(term, mayReturn ? view.stableMembers() : Set.of());
        Set<String> candidates = placement.zones().keySet().stream()
                .filter(id ->
                        placement.zones().get(id).equals(zone) && readiness.millisOf(id) >= placement.swapAfterMs())
                .filter(id -> view.readyMembers().contains(id)
                        && view.voters().stream().anyMatch(voter -> voter.id().equals(id)))
                .collect(Collectors.toSet());
        if (!candidates.isEmpty()) {
            readiness.observe(term, Set.of()); // a transfer that fails is repeated only after another waiting period
            if (transfer.transferToAny(voter -> candidates.contains(view.idOf(voter)))) {
                log.info("leadership returned to the preferred zone zone={}", zone);
            }
        }
    }
}
