package io.raftkv.raft.jraft;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.PersistentStateMachine;
import io.raftkv.node.bootstrap.SnapshotOrigin;
import io.raftkv.node.bootstrap.SnapshotPublisher;
import io.raftkv.raft.Await;
import io.raftkv.raft.BindAddress;
import io.raftkv.raft.EngineFileStore;
import io.raftkv.raft.EngineListener;
import io.raftkv.raft.EngineOptions;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.LogCompactionPolicy;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.raft.TermAndVote;
import io.raftkv.rocks.RebuildableKeySpace;
import io.raftkv.rocks.RocksOptions;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.tls.CertificateReloader;
import io.raftkv.tls.PlaintextMode;
import io.raftkv.wal.RecoveredWal;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/** One member of a {@link TestCluster}. It runs a restartable engine on real files, with simplified start rules. */
final class TestMember implements EngineListener {
    static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    static final long FIRST_EPOCH = 1;
    static final long MARGIN_ENTRIES = 10;
    private static final long SEGMENT_BYTES = 16 << 10;
    private static final int SNAPSHOTS_KEPT = 2;

    private final UUID clusterId;
    private final Path dataDirectory;
    private final Disk disk = new LocalDisk();
    private final PeerAddress address;
    private final List<SnapshotManifest> installed = new ArrayList<>();
    private final AtomicReference<Throwable> fatal = new AtomicReference<>();

    private Optional<CertificateReloader> tls = Optional.empty();
    private Duration electionTimeout = DEFAULT_ELECTION_TIMEOUT;
    private UnaryOperator<ReplicatedStateMachine> stateDecorator = UnaryOperator.identity();
    private RebuildableKeySpace state;
    private SnapshotStore snapshots;
    private RecoveredWal wal;
    private RaftEngine engine;
    private volatile boolean watched;
    private volatile long leadingTerm = -1;
    private volatile Runnable whenStateReplaced = () -> {};
    private volatile Runnable whenFailed = () -> {};

    TestMember(UUID clusterId, Path dataDirectory, PeerAddress address) {
        this.clusterId = clusterId;
        this.dataDirectory = dataDirectory;
        this.address = address;
    }

    /** Makes this member report that it has watchers. */
    void watch() {
        watched = true;
    }

    @Override
    public boolean hasWatchers() {
        return watched;
    }

    void electionTimeout(Duration timeout) {
        electionTimeout = timeout;
    }

    void decorateState(UnaryOperator<ReplicatedStateMachine> decorator) {
        stateDecorator = decorator;
    }

    void tls(CertificateReloader files) {
        tls = Optional.of(files);
    }

    PeerAddress address() {
        return address;
    }

    RaftEngine engine() {
        return engine;
    }

    Path dataDirectory() {
        return dataDirectory;
    }

    RebuildableKeySpace state() {
        return state;
    }

    /** Bootstraps an empty group with this member as the only voter. The first term is higher than {@code term}. */
    void bootstrapAfterTerm(long term) throws IOException {
        EngineFileStore files = files();
        files.writeTermAndVote(TermAndVote.withoutVote(term));
        start(FIRST_EPOCH, 0, soleVoter());
    }

    /** Bootstraps a new epoch from the data on disk, with this member as the only voter. */
    void bootstrapNewEpoch(long epoch) throws IOException {
        RecoveredWal recovered = wal(epoch);
        long lastIndex = recovered.wal().lastIndex();
        long term = recovered.wal().lastTerm();
        recovered.wal().close();
        Optional<PublishedSnapshot> newest = new SnapshotStore(disk, dataDirectory).newest();
        term = Math.max(term, newest.map(snapshot -> snapshot.manifest().term()).orElse(0L));
        files().writeTermAndVote(TermAndVote.withoutVote(term));
        start(epoch, lastIndex, soleVoter());
    }

    /** Starts with an empty log, and waits for a leader to add this member. */
    void join(long epoch) throws IOException {
        files().writeTermAndVote(TermAndVote.withoutVote(0));
        start(epoch, 0, new Membership(List.of(), List.of()));
    }

    /** Restarts from this member's existing files. */
    void restart(long epoch) throws IOException {
        start(epoch, 0, new Membership(List.of(), List.of()));
    }

    private Membership soleVoter() {
        return new Membership(List.of(address), List.of());
    }

    private EngineFileStore files() {
        return new JraftFileStore(disk, raftDirectory());
    }

    private Path raftDirectory() {
        return dataDirectory.resolve("raft");
    }

    private RecoveredWal wal(long epoch) throws IOException {
        return WalRecovery.open(disk, dataDirectory, new WalOptions(SEGMENT_BYTES, clusterId, epoch), WalListener.NONE);
    }

    private void start(long epoch, long bootstrapIndex, Membership initial) throws IOException {
        snapshots = new SnapshotStore(disk, dataDirectory);
        Optional<PublishedSnapshot> newest = snapshots.newest();
        RocksOptions rocks = RocksOptions.ofBudget(16 << 20);
        Path stateDirectory = dataDirectory.resolve("state");
        if (newest.isPresent()) {
            SnapshotManifest manifest = newest.get().manifest();
            files().placeSnapshot(
                            newest.get().directory(),
                            manifest.epoch() == epoch ? manifest : bootstrapManifest(manifest, epoch));
            state = RebuildableKeySpace.of(disk, stateDirectory, rocks, SnapshotPublisher.source(newest.get()));
        } else {
            files().clearSnapshot();
            state = RebuildableKeySpace.empty(disk, stateDirectory, rocks);
        }
        leadingTerm = -1;
        wal = wal(epoch);
        PersistentStateMachine replicated = new PersistentStateMachine(
                disk,
                state,
                snapshots,
                new SnapshotOrigin(clusterId, epoch, "test", TestMember::members),
                SNAPSHOTS_KEPT);
        engine = JraftEngine.start(
                new EngineOptions(
                        disk,
                        raftDirectory(),
                        clusterId,
                        epoch,
                        bootstrapIndex,
                        address,
                        Optional.of(new BindAddress("127.0.0.1", address.port())),
                        initial,
                        electionTimeout,
                        1 << 20,
                        0,
                        wal,
                        new LogCompactionPolicy(true, MARGIN_ENTRIES),
                        stateDecorator.apply(replicated),
                        peer -> 0,
                        this),
                tls,
                PlaintextMode.REFUSED);
    }

    private SnapshotManifest bootstrapManifest(SnapshotManifest from, long epoch) {
        return new SnapshotManifest(
                from.formatVersion(),
                clusterId,
                epoch,
                from.index(),
                from.term(),
                from.revision(),
                from.stampMillis(),
                from.keyCount(),
                from.dataBytes(),
                from.stateHash(),
                List.of(new SnapshotMember(address.toString(), address.toString(), "", "Voter")),
                from.files(),
                from.createdMillis(),
                from.createdBy());
    }

    static List<SnapshotMember> members(KeySpaceReader state) {
        List<SnapshotMember> members = new ArrayList<>();
        PersistentStateMachine.membership(state).ifPresent(membership -> {
            membership.voters().forEach(voter -> members.add(member(voter, "Voter")));
            membership.nonvoters().forEach(nonvoter -> members.add(member(nonvoter, "Nonvoter")));
        });
        return members;
    }

    private static SnapshotMember member(PeerAddress peer, String suffrage) {
        return new SnapshotMember(peer.toString(), peer.toString(), "", suffrage);
    }

    void stop() {
        if (engine != null) {
            engine.close();
            state.close();
            engine = null;
        }
    }

    boolean isRunning() {
        return engine != null;
    }

    boolean leads() {
        return isRunning() && leadingTerm >= 0 && engine.status().role() == EngineRole.LEADER;
    }

    long leadingTerm() {
        return leadingTerm;
    }

    CompletableFuture<ProposalResult> put(String key, String value) {
        Command write = new Command.Write(
                KeyNamespace.DATA, List.of(), List.of(new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value))));
        return engine.propose(new CommandGroup(System.currentTimeMillis(), List.of(write)));
    }

    long putAndWait(String key, String value) {
        ProposalResult proposalResult = Await.result(put(key, value));
        return ((CommandResult.Written) proposalResult.results().get(0)).revision();
    }

    /** Returns the key's value in this member's local state, or {@code null} if the key is absent. */
    String readLocal(String key) {
        StoredValue value = state.get(KeyNamespace.DATA, Bytes.utf8(key));
        return value == null ? null : value.value().toUtf8();
    }

    /** Performs a linearizable read. */
    String read(String key) {
        Await.result(engine.readIndex());
        return readLocal(key);
    }

    long applied() {
        return state.header().applied().index();
    }

    long firstLogIndex() {
        return wal.wal().firstIndex();
    }

    List<SnapshotManifest> installed() {
        synchronized (installed) {
            return List.copyOf(installed);
        }
    }

    void whenStateReplaced(Runnable action) {
        whenStateReplaced = action;
    }

    /** Sets an action that runs on the thread that reports the first failure, before the engine handles the failure. */
    void whenFailed(Runnable action) {
        whenFailed = action;
    }

    Throwable fatalCause() {
        return fatal.get();
    }

    @Override
    public void leadershipGained(long term) {
        leadingTerm = term;
    }

    @Override
    public void leadershipLost(long term) {
        leadingTerm = -1;
    }

    @Override
    public void stateReplaced(SnapshotManifest snapshot) {
        synchronized (installed) {
            installed.add(snapshot);
        }
        whenStateReplaced.run();
    }

    @Override
    public void fatal(Throwable cause) {
        if (fatal.compareAndSet(null, cause)) {
            whenFailed.run();
        }
    }
}
