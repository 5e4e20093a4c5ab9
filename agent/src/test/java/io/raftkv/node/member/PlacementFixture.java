package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.SupportedFormats;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.ClusterRecordCache;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.PlacementStore;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.raft.BatchLimit;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.MembershipChangeException;
import io.raftkv.raft.OutcomeUnknownException;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.Proposer;
import io.raftkv.raft.ProposerListener;
import io.raftkv.raft.ProposerOptions;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.StoredValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The leader node1 with the voters node2 and node3 and the spare node4, on an engine that commits every change at once. */
final class PlacementFixture extends RaftEngineStub implements AutoCloseable {
    static final Duration PERIOD = PlacementRecords.SWAP_AFTER_DEFAULT;
    private static final Duration WINDOW = Duration.ofMillis(1);

    final Set<String> voters = new TreeSet<>(Set.of("node1", "node2", "node3"));
    final Set<String> nonvoters = new TreeSet<>();
    final Set<String> down = new HashSet<>();
    /** The members that have Raft contact, but do not respond to hellos. */
    final Set<String> silent = new HashSet<>();

    final List<VoterSwap> reported = new ArrayList<>();
    final List<String> transfers = new ArrayList<>();
    final PlacementStore store = new PlacementStore(new ClusterRecordCache(), new MemberRecordCache());

    boolean leaseActive;
    /** Runs after each committed change. */
    Runnable afterChange = () -> {};

    private final Proposer proposer = new Proposer(
            this,
            new ProposerOptions(false, 1, 1 << 20, Duration.ZERO, 10),
            () -> 0,
            () -> ClockReading.NONE,
            BatchLimit.NONE,
            ProposerListener.NONE);

    private long nanos;
    private final PeerHelloCache hellos = new PeerHelloCache(() -> nanos);
    private volatile long term = 1;
    private volatile boolean deposed;
    private PlacementTask task;
    private MembershipReconciler reconciler;

    PlacementFixture() {
        voters.forEach(id -> setMember(id, MemberIntent.VOTER, AgentFormats.READABLE));
        addSpare("node4");
        electLeader();
    }

    void addSpare(String id) {
        nonvoters.add(id);
        setMember(id, MemberIntent.NONVOTER, AgentFormats.READABLE);
        apply(PlacementStore.put(PlacementRecords.SPARE + id, Map.of()));
    }

    void setMember(String id, MemberIntent intent, SupportedFormats reads) {
        apply(MemberRecordCache.put(
                new MemberRecord(new NodeDescription(id, id + ":7000", null, id, 1, "test", reads), intent)));
    }

    void setZone(String id, String zone) {
        apply(PlacementStore.put(PlacementRecords.ZONE + id, new PlacementRecords.Zone(zone, id + ":7000")));
    }

    /** Makes all further changes fail until {@link #electLeader}. */
    void depose() {
        deposed = true;
    }

    /** Replaces the leader's components, so that only the replicated state remains. */
    void electLeader() {
        term++;
        deposed = false;
        MemberRecordCache directory = store.directory();
        LeaderTracker tracker = new LeaderTracker(this, directory);
        ClusterView view = new ClusterView(HelloFixture.SELF, this, directory, hellos, new MatchIndexCache(), WINDOW);
        LeadershipTransferProcedure transfer = new LeadershipTransferProcedure(this, view, tracker, WINDOW, WINDOW);
        MembershipWriter changes = new MembershipWriter(
                this, new CommandSubmitter(proposer, tracker::writeFailure, PERIOD), tracker, () -> true, PERIOD);
        task = new PlacementTask(
                HelloFixture.SELF,
                store,
                view,
                changes,
                transfer,
                () -> !deposed,
                () -> leaseActive,
                new PlacementListener() {
                    @Override
                    public void voterSwapped(VoterSwap swap) {
                        reported.add(swap);
                    }
                },
                () -> nanos);
        reconciler = new MembershipReconciler(
                HelloFixture.SELF,
                directory,
                changes,
                null,
                new PromoteProcedure(directory, changes),
                null,
                () -> !deposed);
    }

    /** Runs the leader's tasks several times, both before and after the time has passed. */
    void pass(Duration time) {
        for (int tick = 0; tick < 12; tick++) {
            nanos += tick == 4 ? time.toNanos() : 0;
            store.directory().contents().members().forEach((id, member) -> {
                if (!down.contains(id) && !silent.contains(id)) {
                    hellos.update(PeerHello.probe(member.value().node(), "cluster", 1, 9));
                }
            });
            for (Runnable duty : List.<Runnable>of(task, reconciler::reconcileMembers)) {
                try {
                    duty.run();
                } catch (ApiException retried) {
                    // The leader's executor also continues with the next task.
                }
            }
        }
    }

    PlacementTask task() {
        return task;
    }

    Placement placement() {
        return task.nodes().placement();
    }

    void apply(Mutation mutation) {
        StoredValue value = mutation instanceof Mutation.Put put ? new StoredValue(1, put.value()) : null;
        store.directory().onApplied(mutation.key(), value);
        store.records().onApplied(mutation.key(), value);
    }

    @Override
    public CompletableFuture<ProposalResult> propose(CommandGroup group) {
        return change(() ->
                        ((Command.Write) group.commands().get(0)).mutations().forEach(this::apply))
                .thenApply(done -> new ProposalResult(
                        new LogPosition(1, 1), List.of(new CommandResult.Written(1, List.of())), 0, 0));
    }

    @Override
    public CompletableFuture<Void> addNonvoter(PeerAddress peer) {
        return change(() -> nonvoters.add(peer.host()));
    }

    /** Takes two changes, and fails for a node that is down, as the real engine does. */
    @Override
    public CompletableFuture<Void> addVoter(PeerAddress peer) {
        return change(() -> nonvoters.remove(peer.host()))
                .thenCompose(done -> down.contains(peer.host())
                        ? CompletableFuture.failedFuture(new MembershipChangeException("not caught up"))
                        : change(() -> voters.add(peer.host())));
    }

    @Override
    public CompletableFuture<Void> remove(PeerAddress peer) {
        return change(() -> Stream.of(voters, nonvoters).forEach(members -> members.remove(peer.host())));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerAddress to) {
        transfers.add(to.host());
        return CompletableFuture.failedFuture(new MembershipChangeException("only recorded"));
    }

    private CompletableFuture<Void> change(Runnable effect) {
        if (deposed) {
            return CompletableFuture.failedFuture(new OutcomeUnknownException("no longer the leader"));
        }
        effect.run();
        afterChange.run();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public EngineStatus status() {
        Membership membership = new Membership(addresses(voters), addresses(nonvoters));
        return new EngineStatus(EngineRole.LEADER, Optional.of(HelloFixture.SELF.address()), term, 9, 9, 9, membership);
    }

    @Override
    public Map<PeerAddress, PeerProgress> progress() {
        Map<PeerAddress, PeerProgress> progress = new HashMap<>();
        Stream.concat(addresses(voters).stream(), addresses(nonvoters).stream())
                .filter(peer -> !peer.equals(HelloFixture.SELF.address()))
                .forEach(peer ->
                        progress.put(peer, new PeerProgress(9, down.contains(peer.host()) ? 60_000 : 0, false)));
        return progress;
    }

    private static List<PeerAddress> addresses(Set<String> ids) {
        return ids.stream().map(id -> new PeerAddress(id, 7000)).toList();
    }

    @Override
    public void close() {
        proposer.close();
    }
}
