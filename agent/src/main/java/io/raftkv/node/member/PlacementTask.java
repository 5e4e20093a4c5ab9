package io.raftkv.node.member;

import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementReason;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.PlacementRecords.Failures;
import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.cluster.SwapCause;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.PlacementStore;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The periodic leader task that observes the members, and executes the step that {@link PlacementPolicy} chooses. */
public final class PlacementTask implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementTask.class);

    private final NodeIdentity self;
    private final PlacementStore store;
    private final ClusterView view;
    private final MembershipWriter changes;
    private final LeadershipTransferProcedure transfer;
    private final BooleanSupplier leads;
    private final BooleanSupplier leaseActive;
    private final VoterSwapProcedure swaps;
    private final PlacementListener listener;
    private final MemberStability stability;

    private volatile Optional<PlacementStep> next = Optional.empty();

    /** @param leads whether this node is the leader of an open epoch, and has applied all entries from earlier terms */
    public PlacementTask(
            NodeIdentity self,
            PlacementStore store,
            ClusterView view,
            MembershipWriter changes,
            LeadershipTransferProcedure transfer,
            BooleanSupplier leads,
            BooleanSupplier leaseActive,
            PlacementListener listener,
            LongSupplier nanoClock) {
        this.self = self;
        this.store = store;
        this.view = view;
        this.changes = changes;
        this.transfer = transfer;
        this.leads = leads;
        this.leaseActive = leaseActive;
        this.listener = listener;
        this.swaps = new VoterSwapProcedure(store, changes, transfer, listener);
        this.stability = new MemberStability(nanoClock);
    }

    @Override
    public void run() {
        Optional<PlacementState> state =
                store.read().filter(any -> leads.getAsBoolean()).map(this::observe);
        next = state.map(PlacementPolicy::new).flatMap(PlacementPolicy::next);
        state.ifPresent(observed -> {
            updateRecords(observed);
            next.filter(step -> !step.waits()).ifPresent(step -> execute(step, observed.placement()));
        });
    }

    /** Begins a swap that an operator has requested. The periodic task finishes it. */
    public PromoteResponse swapNow(PromoteRequest request) {
        PlacementState state = observe(store.read().orElse(Placement.NONE));
        RequestedSwap.check(state, request.insteadOf(), request.nodeId());
        swaps.begin(request.insteadOf(), request.nodeId(), SwapCause.OPERATOR);
        return new PromoteResponse(request.nodeId(), ClusterView.NONVOTER, "promoting");
    }

    /** Returns the member list with the placement. The list includes a member that a swap has briefly taken out. */
    NodesResponse nodes() {
        Optional<Placement> placement = store.read();
        NodesResponse members = view.nodes(placement
                .flatMap(Placement::unfinishedSwap)
                .map(swap -> List.of(swap.voter(), swap.spare()))
                .orElse(List.of()));
        Optional<PlacementStep> step = next.filter(any -> changes.isLeader());
        return new NodesResponse(
                members.nodes(),
                members.count(),
                members.removed(),
                placement.map(each -> step.map(each::withNext).orElse(each)).orElse(null));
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

    private PlacementState observe(Placement placement) {
        Optional<PlacementReason> activity = operatorActivity();
        activity.ifPresent(any -> stability.restartStable());
        EngineStatus status = changes.engine().status();
        Map<PeerAddress, PeerProgress> progress = changes.engine().progress();
        Map<String, Failures> failures = store.failures();
        List<MemberState> members = new ArrayList<>();
        store.directory().contents().members().forEach((id, stored) -> {
            MemberRecord member = stored.value();
            PeerAddress peer = PeerAddress.parse(member.address());
            MemberHealth health = view.health(peer, progress);
            members.add(new MemberState(
                    id,
                    member.intent(),
                    status.membership().voters().contains(peer),
                    ClusterView.contains(status, peer),
                    health,
                    stability.observe(status.term(), id, health),
                    PromoteProcedure.lag(progress.get(peer), status.lastLogIndex()) <= Quorum.LAG_MAX,
                    view.recentHello(peer).map(PeerHello::unreachable).orElse(List.of()),
                    failures.containsKey(id) ? failures.get(id).count() : 0));
        });
        return new PlacementState(placement, self.nodeId(), members, activity, store.isManuallyChosen(status.term()));
    }

    private Optional<PlacementReason> operatorActivity() {
        if (leaseActive.getAsBoolean()) {
            return Optional.of(PlacementReason.LEASE);
        }
        return store.records().hasUnfinishedOperation(self) ? Optional.of(PlacementReason.OPERATION) : Optional.empty();
    }

    private void updateRecords(PlacementState state) {
        List<Mutation> mutations = new ArrayList<>(store.outdatedSpareRecords());
        Map<String, Failures> failures = FailureCounter.update(store.failures(), state);
        // Only the steps that depend on zones wait for a stable member.
        if (!state.placement().zones().isEmpty() && !failures.equals(store.failures())) {
            mutations.add(PlacementStore.put(PlacementRecords.FAILURES, new PlacementRecords.FailureCounts(failures)));
        }
        VoterSwap swap = state.placement().swap();
        if (swap != null
                && swap.finishedMs() != null
                && !swap.returned()
                && state.member(swap.voter())
                        .filter(voter -> !voter.hasFailed())
                        .isPresent()) {
            mutations.add(PlacementStore.put(
                    PlacementRecords.SWAP,
                    new VoterSwap(swap.voter(), swap.spare(), swap.finishedMs(), true, swap.cause())));
        }
        if (!mutations.isEmpty()) {
            changes.write(List.of(), mutations.toArray(Mutation[]::new));
        }
    }

    private void execute(PlacementStep step, Placement placement) {
        switch (step.action()) {
            case REPLACE_VOTER -> swaps.begin(step.from(), step.to(), SwapCause.FAILURE);
            case RESTORE_SPREAD -> swaps.begin(step.from(), step.to(), SwapCause.SPREAD);
            case PROMOTE_SPARE -> swaps.promoteSpare(placement.swap());
            case TAKE_OUT_VOTER -> swaps.takeOutVoter(placement.swap());
            case FINISH_SWAP -> swaps.finish(placement.swap());
            case CANCEL_SWAP -> swaps.cancel(placement.swap(), step);
            case MOVE_LEADER -> moveLeader(step.to(), placement);
        }
    }

    private void moveLeader(String target, Placement placement) {
        stability.restart(target); // a return that fails is repeated only after another waiting period
        if (transfer.transferToAny(voter -> view.idOf(voter).equals(target))
                && placement.unfinishedSwap().isEmpty()) {
            LOG.info("leadership returned to the preferred zone zone={}", placement.leaderZone());
            listener.leadershipReturned(target, placement.leaderZone());
        }
    }
}
