package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.SupportedFormats;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.ClusterRecordCache;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.LeaderExecutor;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.OperationLeaseCache;
import io.raftkv.node.cluster.OperationLeaseService;
import io.raftkv.node.cluster.PlacementStore;
import io.raftkv.node.cluster.ServingGate;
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
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.MemoryKeySpace;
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
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The leader node1 with the voters node2 and node3 and the spare node4, on an engine that commits every change at once. */
final class LeaderFixture extends RaftEngineStub implements AutoCloseable {
    /** The time that the leader waits before it replaces a failed voter or moves leadership. */
    static final Duration PERIOD = PlacementRecords.SWAP_AFTER_DEFAULT;

    static final long LAST_INDEX = 1_000;
    static final Duration WINDOW = Duration.ofMillis(1);

    final Set<String> voters = new TreeSet<>(Set.of("node1", "node2", "node3"));
    final Set<String> nonvoters = new TreeSet<>();
    final Set<String> down = new HashSet<>();
    /** The members that have Raft contact, but do not respond to hellos. */
    final Set<String> silent = new HashSet<>();

    final Set<String> suspended = new HashSet<>();
    final Set<String> stalled = new HashSet<>();
    /** The storage status of the members that report something other than ample disk space. */
    final Map<String, PeerStorageStatus> storage = new HashMap<>();
    /** The members that do not respond to a member's hellos. */
    final Map<String, List<String>> brokenLinks = new HashMap<>();
    /** Overrides the leader's replication progress for a member. */
    final Map<String, PeerProgress> replication = new HashMap<>();
    /** The number of entries that a member has not yet synced to disk. */
    final Map<String, Long> lag = new HashMap<>();

    final List<VoterSwap> reported = new ArrayList<>();
    final List<PlacementStep> canceled = new ArrayList<>();
    final List<String> transfers = new ArrayList<>();
    /** The members that were reported as having gained leadership because of their zone. */
    final List<String> returnedTo = new ArrayList<>();

    final OperationLeaseCache leaseRecord = new OperationLeaseCache();
    final PlacementStore store = new PlacementStore(new ClusterRecordCache(), new MemberRecordCache());

    boolean leaseActive;
    /** The leader that node1 knows, or {@code null}. */
    String leader = "node1";

    boolean transfersSucceed;
    /** Makes changes to the Raft configuration fail, while writes still succeed. */
    boolean configurationIsBusy;

    Runnable beforeAdding = () -> {};
    PeerProbe probe = new FakeAgents(Optional.empty(), false);
    /** The number of committed changes to the records or the configuration. */
    int changeCount;
    /** Runs after each committed change. */
    Runnable afterChange = () -> {};

    private final Proposer proposer = new Proposer(
            this,
            new ProposerOptions(false, 1, 1 << 20, Duration.ZERO, 10),
            () -> 0,
            () -> ClockReading.NONE,
            BatchLimit.NONE,
            ProposerListener.NONE);

    private final Map<Bytes, Long> revisions = new HashMap<>();
    private long revision;
    private long lastIndex = LAST_INDEX;
    private long nanos;
    private final PeerHelloCache hellos = new PeerHelloCache(() -> nanos);
    private volatile long term = 1;
    private volatile boolean deposed;
    private LeaderTracker tracker;
    private ClusterView view;
    private LeadershipTransferProcedure transfer;
    private PlacementTask task;
    private MembershipReconciler reconciler;
    private MembershipWriter changes;
    private PromoteProcedure promotion;
    private RemoveProcedure removal;

    LeaderFixture() {
        voters.forEach(id -> setMember(id, MemberIntent.VOTER, AgentFormats.READABLE));
        addSpare("node4");
        electLeader();
    }

    void addVotingMember(String id) {
        voters.add(id);
        setMember(id, MemberIntent.VOTER, AgentFormats.READABLE);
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

    /** Adds a member as {@code raftkvctl join} does before the node's agent has started. */
    void addUnstartedMember(String id) {
        apply(MemberRecordCache.put(
                new MemberRecord(new NodeDescription(id, id + ":7000", null, id, 0, null, null), MemberIntent.VOTER)));
        down.add(id);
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
        tracker = new LeaderTracker(this, directory);
        view = new ClusterView(HelloFixture.SELF, this, directory, hellos, new MatchIndexCache(), WINDOW);
        transfer = new LeadershipTransferProcedure(this, view, tracker, WINDOW, PERIOD);
        changes = new MembershipWriter(
                this,
                new CommandSubmitter(proposer, version -> Optional.empty(), tracker::writeFailure, PERIOD),
                tracker,
                () -> true,
                PERIOD);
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

                    @Override
                    public void swapCanceled(PlacementStep step) {
                        canceled.add(step);
                    }

                    @Override
                    public void leadershipReturned(String member, String zone) {
                        returnedTo.add(member);
                    }
                },
                () -> nanos);
        promotion = new PromoteProcedure(directory, changes);
        removal = new RemoveProcedure(HelloFixture.SELF, directory, changes, transfer);
        reconciler = new MembershipReconciler(
                HelloFixture.SELF, directory, changes, openEpoch(), promotion, removal, () -> !deposed);
    }

    private static EpochInitializer openEpoch() {
        MemoryKeySpace state = new MemoryKeySpace();
        state.commit(new ChangeSet(), new StateHeader(LogPosition.START, 0, 0, 1, 0, 0, StateHash.EMPTY));
        return new EpochInitializer(HelloFixture.SELF, null, state, null, null, null, null, null, null);
    }

    JoinResponse join(JoinRequest request, boolean fromMember) {
        return joinProcedure().join(request, fromMember);
    }

    private JoinProcedure joinProcedure() {
        return new JoinProcedure(HelloFixture.SELF, Optional.empty(), store.directory(), changes, probe, beforeAdding);
    }

    /** Returns a service that handles every request except hellos. */
    ClusterService service(ServingGate gate, LeaderExecutor executor, OperationLeaseService leases) {
        return new MembershipService(
                view, gate, tracker, executor, joinProcedure(), removal, promotion, transfer, null, null, leases, task);
    }

    LeadershipTransferProcedure transferProcedure() {
        return transfer;
    }

    ClusterView view() {
        return view;
    }

    LeaderTracker tracker() {
        return tracker;
    }

    MembershipWriter changes() {
        return changes;
    }

    PromoteResponse promote(String id) {
        return promotion.promote(new PromoteRequest(id, null));
    }

    RemoveResponse remove(String id, String acceptDataLoss) {
        exchangeHellos();
        return removal.remove(new RemoveRequest(id, acceptDataLoss));
    }

    MembershipReconciler reconciler() {
        return reconciler;
    }

    MemberRecords records() {
        return store.directory().contents();
    }

    MemberRecord member(String id) {
        return records().members().get(id).value();
    }

    /** Deposes the leader once it has committed this many further changes. */
    void deposeAfter(int count) {
        int last = changeCount + count;
        afterChange = () -> deposed |= changeCount == last;
    }

    /** Asserts that the request fails with the code and changes nothing. */
    void assertRejects(ErrorCode code, Runnable request) {
        int before = changeCount;
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        ApiException.class,
                        rejection -> assertThat(rejection.code()).isEqualTo(code));
        assertThat(changeCount).as("committed changes").isEqualTo(before);
    }

    void exchangeHellos() {
        records().members().forEach((id, member) -> {
            if (!down.contains(id) && !silent.contains(id)) {
                hellos.update(hello(member.value().node()));
            }
        });
    }

    private PeerHello hello(NodeDescription node) {
        PeerStorageStatus ample =
                new PeerStorageStatus(1, 0, false, stalled.contains(node.nodeId()), false, null, false);
        return new PeerHello(
                node,
                "cluster",
                1,
                "Follower",
                9,
                null,
                null,
                null,
                false,
                suspended.contains(node.nodeId()),
                null,
                null,
                storage.getOrDefault(node.nodeId(), ample),
                null,
                null,
                null,
                brokenLinks.get(node.nodeId()),
                suspended.contains(node.nodeId()));
    }

    /** Runs the leader's tasks several times, both before and after the time has passed. */
    void pass(Duration time) {
        for (int tick = 0; tick < 12; tick++) {
            nanos += tick == 4 ? time.toNanos() : 0;
            exchangeHellos();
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
        StoredValue value = mutation instanceof Mutation.Put put ? new StoredValue(++revision, put.value()) : null;
        revisions.put(mutation.key(), value == null ? 0 : revision);
        store.directory().onApplied(mutation.key(), value);
        store.records().onApplied(mutation.key(), value);
        leaseRecord.onApplied(mutation.key(), value);
    }

    @Override
    public CompletableFuture<ProposalResult> propose(CommandGroup group) {
        Command.Write write = (Command.Write) group.commands().get(0);
        for (Condition condition : write.conditions()) {
            long actual = revisions.getOrDefault(condition.key(), 0L);
            if (((Condition.RevisionIs) condition).revision() != actual) {
                return CompletableFuture.completedFuture(
                        resultOf(new CommandResult.ConditionFailed(0, condition.key(), actual)));
            }
        }
        return change(() -> write.mutations().forEach(this::apply))
                .thenApply(done -> resultOf(new CommandResult.Written(revision, List.of())));
    }

    private static ProposalResult resultOf(CommandResult result) {
        return new ProposalResult(new LogPosition(1, 1), List.of(result), 0, 0);
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        return deposed
                ? CompletableFuture.failedFuture(new TimeoutException())
                : CompletableFuture.completedFuture(lastIndex);
    }

    @Override
    public CompletableFuture<Void> addNonvoter(PeerAddress peer) {
        return reconfigure(() -> nonvoters.add(peer.host()));
    }

    /** Takes two changes, and fails for a node that is down, as the real engine does. */
    @Override
    public CompletableFuture<Void> addVoter(PeerAddress peer) {
        return reconfigure(() -> nonvoters.remove(peer.host()))
                .thenCompose(done -> down.contains(peer.host())
                        ? CompletableFuture.failedFuture(new MembershipChangeException("not caught up"))
                        : change(() -> voters.add(peer.host())));
    }

    @Override
    public CompletableFuture<Void> remove(PeerAddress peer) {
        return reconfigure(() -> Stream.of(voters, nonvoters).forEach(members -> members.remove(peer.host())));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerAddress to) {
        transfers.add(to.host());
        if (!transfersSucceed) {
            return CompletableFuture.failedFuture(new MembershipChangeException("only recorded"));
        }
        leader = to.host();
        term++;
        lastIndex++;
        depose();
        return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> reconfigure(Runnable effect) {
        return configurationIsBusy
                ? CompletableFuture.failedFuture(new MembershipChangeException("another change is in progress"))
                : change(effect);
    }

    private CompletableFuture<Void> change(Runnable effect) {
        if (deposed) {
            return CompletableFuture.failedFuture(new OutcomeUnknownException("no longer the leader"));
        }
        effect.run();
        changeCount++;
        afterChange.run();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public EngineStatus status() {
        Membership membership = new Membership(addresses(voters), addresses(nonvoters));
        EngineRole role = "node1".equals(leader) ? EngineRole.LEADER : EngineRole.FOLLOWER;
        Optional<PeerAddress> known = Optional.ofNullable(leader).map(id -> new PeerAddress(id, 7000));
        return new EngineStatus(role, known, term, lastIndex, lastIndex, lastIndex, membership);
    }

    @Override
    public Map<PeerAddress, PeerProgress> progress() {
        Map<PeerAddress, PeerProgress> progress = new HashMap<>();
        Stream.concat(addresses(voters).stream(), addresses(nonvoters).stream())
                .filter(peer -> isLeader() && !peer.equals(HelloFixture.SELF.address()))
                .forEach(peer -> progress.put(
                        peer,
                        new PeerProgress(
                                LAST_INDEX,
                                LAST_INDEX - lag.getOrDefault(peer.host(), 0L),
                                down.contains(peer.host()) ? 60_000 : 0,
                                false)));
        replication.forEach((id, override) -> progress.replace(new PeerAddress(id, 7000), override));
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
