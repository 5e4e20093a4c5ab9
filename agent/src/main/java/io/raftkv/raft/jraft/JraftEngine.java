package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.storage.LogManager;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.disk.AtomicFile;
import io.raftkv.raft.CoarseTimeouts;
import io.raftkv.raft.DiskStall;
import io.raftkv.raft.EngineOptions;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.OutcomeUnknownException;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.PeerTraffic;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.RequestCoalescer;
import io.raftkv.raft.TermAndVoteFile;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.tls.CertificateReloader;
import io.raftkv.tls.PlaintextMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link RaftEngine} with SOFAJRaft. */
public final class JraftEngine implements RaftEngine {
    static {
        EngineLibraryConfigurer.apply();
    }

    /** Maximum number of reads that may wait while a round is in flight. */
    static final int READERS_WAITING_MAX = 16_384;

    /** A round sent to a dead leader ends only when it times out, and the new leader may respond much sooner. */
    private static final Duration READ_ROUND_OVERLAP_DELAY = Duration.ofMillis(250);

    /** Allows a full pipeline, and then one round per overlap delay until the first round times out. */
    private static final int READ_ROUNDS_MAX = 12;

    private static final Duration READ_ROUND_TIMEOUT = Duration.ofSeconds(2);
    /** Disables the engine's timeout, whose timer thread would permanently wake every millisecond. */
    private static final int NO_ENGINE_TIMEOUT = -1;

    static final int SNAPSHOT_CALLERS_WAITING_MAX = 256;

    private static final Logger LOG = LoggerFactory.getLogger(JraftEngine.class);
    private static final byte[] NO_CONTEXT = new byte[0];
    private static final int CLOSE_WAIT_SECONDS = 10;
    private static final Duration STATUS_LOCK_TIMEOUT = Duration.ofMillis(100);

    private final EngineOptions options;
    private final EngineExecutors threads = EngineExecutors.start();
    private final SerialExecutor peerRequests = new SerialExecutor(threads.entries());
    private final CommitNotifier commitNotifier = new CommitNotifier(this::sendHeartbeat);
    private final PendingProposals inFlight = new PendingProposals();
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ConfigurationHistory history;
    private final FsyncLatencyRecorder fsyncTimes = new FsyncLatencyRecorder();
    private final AtomicLong voteGrantedNanos = new AtomicLong(System.nanoTime());
    private final DiskOperationTracker diskOperationTracker;
    private final JraftTermStorage term;
    private final JraftLogStorage log;
    private final SnapshotSaver saver;
    private final JraftStateMachine stateMachine;
    private final RequestCoalescer<Long> readRounds = new RequestCoalescer<>(
            this::readRound, READERS_WAITING_MAX, READ_ROUND_OVERLAP_DELAY, READ_ROUNDS_MAX, System::nanoTime);
    private final RequestCoalescer<SnapshotManifest> snapshotRounds =
            new RequestCoalescer<>(this::snapshotRound, SNAPSHOT_CALLERS_WAITING_MAX);

    /** Coalesces snapshots that bypass the engine, so that it does not compact its log. */
    private final RequestCoalescer<SnapshotManifest> publicationRounds =
            new RequestCoalescer<>(this::publicationRound, SNAPSHOT_CALLERS_WAITING_MAX);

    private RaftGroupService service;
    private volatile NodeImpl node;
    private MembershipChanger changes;
    private ReplicationProgressReader progress;
    private PeerTrafficRecorder traffic;
    private LeaderFailureDetector leaderFailureDetector;
    private Watchdog watchdog;
    private volatile Lock lock;
    private volatile ReplicatorGroup replicators;
    /** No reads are confirmed after a failure, because the engine may count a failed batch of entries as applied. */
    private volatile boolean failed;

    private volatile CachedStatus cachedStatus = new CachedStatus(new Configuration(), Optional.empty(), 0, 0);

    private JraftEngine(EngineOptions options) {
        this.options = options;
        Consumer<Throwable> fatal = this::fail;
        diskOperationTracker = new DiskOperationTracker(options.electionTimeout());
        history = new ConfigurationHistory(options.initialMembership());
        term = new JraftTermStorage(
                new TermAndVoteFile(options.disk(), options.raftDirectory()), diskOperationTracker, fatal);
        log = new JraftLogStorage(
                options.wal(),
                options.bootstrapIndex(),
                options.self(),
                options.compaction(),
                () -> newestSnapshot().map(SnapshotManifest::index).orElse(0L),
                history,
                fsyncTimes,
                diskOperationTracker,
                this::awaitReplicators,
                fatal);
        saver = new SnapshotSaver(options.disk(), options.state(), threads.snapshots(), fatal);
        stateMachine = new JraftStateMachine(
                options.state(),
                history,
                saver,
                threads.completions(),
                fsyncTimes,
                diskOperationTracker,
                commitNotifier::onCommitted,
                options.listener(),
                fatal);
    }

    /**
     * Starts the engine, which reads its files, applies committed entries and opens its port. A single node may become
     * the leader immediately.
     *
     * @param credentials the credentials for mutual TLS with other members, or empty for plaintext
     * @param plain ignored without credentials
     * @throws IOException if the port cannot be bound, or if the stored log, snapshot and vote are inconsistent
     */
    public static RaftEngine start(
            EngineOptions options, Optional<CertificateReloader> credentials, PlaintextMode plain) throws IOException {
        JraftEngine engine = new JraftEngine(options);
        try {
            engine.initialize(credentials.map(files -> new PeerTlsHandlerFactory(files, plain)));
            return engine;
        } catch (IOException | RuntimeException e) {
            engine.close();
            throw e;
        }
    }

    private void initialize(Optional<PeerTlsHandlerFactory> tls) throws IOException {
        term.load();
        Optional<SnapshotMeta> snapshot = new JraftFileStore(options.disk(), options.raftDirectory()).placedSnapshot();
        JraftOptionsFactory.checkLogMatchesSnapshot(options.wal().wal(), snapshot);
        if (snapshot.isPresent()) {
            stateMachine.expectStartupSnapshot();
        }
        if (tls.isPresent()) {
            // Versions 1.0 and 1.1 kept a copy of the private key there.
            new AtomicFile(options.disk(), options.raftDirectory().resolve("tls.p12")).delete();
            tls.get().warmUp();
        }
        RpcServer port = options.bind().isPresent()
                ? RaftRpcServerFactory.open(options.bind().get(), tls, threads, consensusProcessors())
                : null;
        String groupId = JraftOptionsFactory.groupId(options);
        PeerId self = PeerConverter.toEngine(options.self());
        NodeOptions nodeOptions = JraftOptionsFactory.nodeOptions(options, log, term, stateMachine, tls);
        // A sole voter elects itself during the start, which throws if a timer has begun another election meanwhile.
        // The random delay is part of both timeouts, for the election and for the vote.
        int electionDelayMillis = nodeOptions.getRaftOptions().getMaxElectionDelayMs();
        nodeOptions.getRaftOptions().setMaxElectionDelayMs(Integer.MAX_VALUE / 2);
        service = new RaftGroupService(groupId, self, nodeOptions, port);
        try {
            node = (NodeImpl) service.start(false);
        } catch (IllegalStateException e) {
            throw new IOException("the Raft engine cannot load its files; see its log lines above for the reason", e);
        }
        node.getRaftOptions().setMaxElectionDelayMs(electionDelayMillis);
        ElectionTimer.reset(node);
        lock = EngineInternals.field(node, "readLock", Lock.class);
        replicators = EngineInternals.field(node, "replicatorGroup", ReplicatorGroup.class);
        if (!node.getCurrentConf().isEmpty()) {
            ElectionTimer.start(node);
        }
        changes = new MembershipChanger(
                node,
                () -> new Membership(
                        PeerConverter.fromEngine(node.listPeers()), PeerConverter.fromEngine(node.listLearners())));
        AsyncConnectRpcClient client =
                (AsyncConnectRpcClient) ((AbstractClientService) node.getRpcService()).getRpcClient();
        progress = new ReplicationProgressReader(node, groupId, client::fsyncedIndex);
        client.reportReplicationTo(commitNotifier);
        traffic = client.traffic(); // saved here because the engine releases its client on close
        if (port != null) {
            leaderFailureDetector =
                    new LeaderFailureDetector(node, client, voteGrantedNanos, options.electionTimeout());
            port.registerConnectionClosedEventListener(
                    (address, connection) -> leaderFailureDetector.connectionClosed());
        }
        watchdog = new Watchdog(
                        livenessProbes(),
                        () -> options.state().header().applied().index(),
                        diskOperationTracker::isStalled,
                        this::fail)
                .start();
        LOG.info(
                "raft engine started group={} self={} term={} snapshot_index={} log_first={} log_last={} members={}",
                groupId,
                options.self(),
                term.term(),
                snapshot.map(SnapshotMeta::getLastIncludedIndex).orElse(0L),
                options.wal().wal().firstIndex(),
                options.wal().wal().lastIndex(),
                node.getCurrentConf());
    }

    /**
     * Votes are ordered with entries. If the winner's first entries overtook its vote request, the engine would clear
     * its known leader. A vote needs an fsync, so it never runs on a network thread.
     */
    private List<RpcProcessor<?>> consensusProcessors() {
        Executor inline = peerRequests::executeInlineIfIdle;
        return List.of(
                new AppendEntriesProcessor(
                        inline,
                        diskOperationTracker,
                        options.listener()::hasWatchers,
                        options.wal().wal()),
                new VoteRequestProcessor(peerRequests, this::lastEntry, voteGrantedNanos),
                new ReadIndexProcessor(inline, commitNotifier, term::term, () -> lock));
    }

    /** Sends a heartbeat from a pool thread, because the apply thread must never wait for a replicator's lock. */
    private void sendHeartbeat(String peerId) {
        RpcResponseClosureAdapter<AppendEntriesResponse> ignoreResponse = new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                // Without a closure, the engine would start a second heartbeat timer for this member.
            }
        };
        try {
            threads.requests().execute(() -> replicators.sendHeartbeat(PeerId.parsePeer(peerId), ignoreResponse));
        } catch (RejectedExecutionException e) {
            LOG.debug("commit notification left to the next heartbeat peer={}", peerId);
        }
    }

    List<LivenessProbe> livenessProbes() {
        return List.of(
                new LivenessProbe(
                        "the Raft engine's lock cannot be acquired",
                        EngineExecutors.LOCK,
                        threads.lock(),
                        node::getLeaderId),
                new LivenessProbe(
                        "requests from the leader are no longer being processed",
                        EngineExecutors.ENTRIES,
                        peerRequests,
                        () -> {}));
    }

    /** Returns the last entry's ID. If the log is empty after a snapshot, the term comes from the snapshot. */
    private LogId lastEntry() {
        long lastTerm = options.wal().wal().lastTerm();
        return new LogId(
                options.wal().wal().lastIndex(),
                lastTerm > 0
                        ? lastTerm
                        : newestSnapshot().map(SnapshotManifest::term).orElse(0L));
    }

    @Override
    public CompletableFuture<ProposalResult> propose(CommandGroup group) {
        if (stopping.get()) {
            return rejected(ProposalRejectionReason.STOPPED, "the engine is closed");
        }
        byte[] encoded = CommandCodec.encode(group);
        Proposal proposal = new Proposal(group, inFlight::onCompleted);
        if (!inFlight.admit(proposal)) {
            return rejected(ProposalRejectionReason.NOT_LEADER, "this node is transferring leadership");
        }
        try {
            node.apply(new Task(ByteBuffer.wrap(encoded), proposal));
        } catch (IllegalStateException shuttingDown) {
            proposal.fail(unknownAfterClose());
        }
        if (stopping.get()) {
            // close() may have processed the list just before this entry was added.
            proposal.fail(unknownAfterClose());
        }
        return proposal.future();
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        return readRounds.join();
    }

    private CompletableFuture<Long> readRound() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        if (stopping.get()) {
            return rejected(ProposalRejectionReason.STOPPED, "the engine is closed");
        }
        if (!isLeader() && diskOperationTracker.isStalled()) {
            return rejected(ProposalRejectionReason.OVERLOADED, "this node's disk is stalled: try another node");
        }
        node.readIndex(NO_CONTEXT, new ReadIndexClosure(NO_ENGINE_TIMEOUT) {
            @Override
            public void run(Status status, long index, byte[] context) {
                if (failed) {
                    result.completeExceptionally(
                            new ProposalRejectedException(ProposalRejectionReason.STOPPED, "the engine has failed"));
                } else if (status.isOk()) {
                    result.complete(index);
                } else {
                    result.completeExceptionally(JraftErrorMapper.ofRead(status));
                }
            }
        });
        return CoarseTimeouts.failAfter(READ_ROUND_TIMEOUT, result);
    }

    /**
     * Returns the status, using cached values if the engine's lock is not available promptly. Request threads call this
     * frequently and must not block on the engine.
     */
    @Override
    public EngineStatus status() {
        State state = node.getNodeState();
        long applied = options.state().header().applied().index();
        if (!state.isActive()) {
            long last = Math.max(applied, options.wal().wal().lastIndex());
            return new EngineStatus(
                    EngineRole.INACTIVE,
                    Optional.empty(),
                    term.term(),
                    applied,
                    applied,
                    last,
                    history.membershipAt(applied));
        }
        CachedStatus now = readLockedStatus();
        long commit = Math.max(applied, now.commitIndex());
        return new EngineStatus(
                role(state, now.configuration()),
                now.leader().filter(leader -> state != State.STATE_FOLLOWER || !leader.equals(options.self())),
                term.term(),
                commit,
                applied,
                Math.max(
                        commit, Math.max(now.lastLogIndex(), options.wal().wal().lastIndex())),
                history.membershipAt(commit));
    }

    @Override
    public Membership loggedMembership() {
        return history.membershipAt(Long.MAX_VALUE);
    }

    /** The status fields that can be read only under the engine's lock. */
    private record CachedStatus(
            Configuration configuration, Optional<PeerAddress> leader, long commitIndex, long lastLogIndex) {}

    private CachedStatus readLockedStatus() {
        // The engine holds its lock while it stores a new term.
        Duration lockTimeout = diskOperationTracker.isStalled() ? Duration.ZERO : STATUS_LOCK_TIMEOUT;
        try {
            if (lock.tryLock(lockTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    cachedStatus = new CachedStatus(
                            node.getCurrentConf(),
                            Optional.ofNullable(node.getLeaderId()).map(PeerConverter::fromEngine),
                            node.getLastCommittedIndex(),
                            node.getLastLogIndex());
                } finally {
                    lock.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IllegalStateException e) {
            LOG.debug("engine stopped while its status was being read");
        }
        return cachedStatus;
    }

    @Override
    public boolean isLeader() {
        State state = node.getNodeState();
        return state == State.STATE_LEADER || state == State.STATE_TRANSFERRING;
    }

    @Override
    public boolean isLeaderInTerm(long expectedTerm) {
        return isLeader() && term.term() == expectedTerm;
    }

    private EngineRole role(State state, Configuration configuration) {
        return switch (state) {
            case STATE_LEADER, STATE_TRANSFERRING -> EngineRole.LEADER;
            case STATE_CANDIDATE -> EngineRole.CANDIDATE;
            case STATE_FOLLOWER -> {
                PeerId self = PeerConverter.toEngine(options.self());
                if (configuration.contains(self)) {
                    yield EngineRole.FOLLOWER;
                }
                yield configuration.getLearners().contains(self) ? EngineRole.LEARNER : EngineRole.INACTIVE;
            }
            default -> EngineRole.INACTIVE;
        };
    }

    @Override
    public Map<PeerAddress, PeerProgress> progress() {
        return isLeader() ? progress.read() : Map.of();
    }

    @Override
    public Map<PeerAddress, PeerTraffic> traffic() {
        return traffic.read();
    }

    @Override
    public CompletableFuture<Void> addNonvoter(PeerAddress peer) {
        return changes.addNonvoter(peer);
    }

    @Override
    public CompletableFuture<Void> addVoter(PeerAddress peer) {
        return changes.addVoter(peer);
    }

    @Override
    public CompletableFuture<Void> remove(PeerAddress peer) {
        return changes.remove(peer);
    }

    /**
     * Drains pending proposals before the transfer, because the engine drops them when it steps down, even if they are
     * committed.
     */
    @Override
    public CompletableFuture<Void> transferLeadership(PeerAddress to) {
        Status status = inFlight.drainAndRun(
                options.electionTimeout(), () -> node.transferLeadershipTo(PeerConverter.toEngine(to)));
        return status.isOk()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(JraftErrorMapper.ofMembershipChange(status));
    }

    @Override
    public CompletableFuture<SnapshotManifest> snapshot() {
        return snapshotRounds.join();
    }

    private CompletableFuture<SnapshotManifest> snapshotRound() {
        if (stopping.get()) {
            return rejected(ProposalRejectionReason.STOPPED, "the engine is closed");
        }
        Optional<SnapshotManifest> newest = newestSnapshot();
        // A repeated snapshot without new entries would make the engine truncate its log with no margin.
        if (newest.isPresent() && newest.get().index() >= node.getLastAppliedLogIndex()) {
            return CompletableFuture.completedFuture(newest.get());
        }
        CompletableFuture<SnapshotManifest> result = new CompletableFuture<>();
        node.snapshot(status -> {
            if (status.isOk()) {
                result.complete(newestSnapshot().orElseThrow());
            } else if (saver.failure() != null) {
                result.completeExceptionally(saver.failure());
            } else {
                result.completeExceptionally(new ProposalRejectedException(
                        ProposalRejectionReason.OVERLOADED, JraftErrorMapper.describe(status)));
            }
        });
        return result;
    }

    @Override
    public CompletableFuture<SnapshotManifest> snapshotPreservingTransfers() {
        boolean installing = progress().values().stream().anyMatch(PeerProgress::installing);
        return installing ? publicationRounds.join() : snapshot();
    }

    private CompletableFuture<SnapshotManifest> publicationRound() {
        return stopping.get() ? rejected(ProposalRejectionReason.STOPPED, "the engine is closed") : saver.publishOnly();
    }

    @Override
    public void compactLog() {
        if (!stopping.get()) {
            EngineInternals.field(node, "logManager", LogManager.class).clearBufferedLogs();
        }
    }

    @Override
    public void purgeLog() {
        compactLog();
        log.deleteBefore(
                EngineInternals.field(node, "logManager", LogManager.class).getFirstLogIndex());
    }

    @Override
    public List<Path> snapshotCopiesUpTo(long index) throws IOException {
        return new JraftFileStore(options.disk(), options.raftDirectory())
                .snapshotDirectories().stream()
                        .filter(directory -> SnapshotLayout.indexOf(directory) <= index)
                        .toList();
    }

    /**
     * Waits for log reads in progress. A replicator reads under its own lock, which {@code getNextIndex} acquires and
     * releases.
     */
    private void awaitReplicators() {
        if (replicators != null) {
            replicators.listReplicators().forEach(Replicator::getNextIndex);
        }
    }

    @Override
    public Optional<DiskStall> diskStall() {
        return diskOperationTracker.stall();
    }

    @Override
    public long diskNanos() {
        return diskOperationTracker.totalNanos();
    }

    /**
     * Steps down directly. The engine rejects a transfer until the leader has applied its first entry, which a stalled
     * leader may never do.
     */
    @Override
    public void stepDown() {
        Status reason = new Status(RaftError.EPERM, "the leader stepped down because its disk is stalled");
        Lock writeLock = EngineInternals.field(node, "writeLock", Lock.class);
        inFlight.drainAndRun(options.electionTimeout(), () -> {
            writeLock.lock();
            try {
                if (isLeader()) {
                    EngineInternals.call(node, "stepDown", term.term(), true, reason);
                }
                return null;
            } finally {
                writeLock.unlock();
            }
        });
    }

    private Optional<SnapshotManifest> newestSnapshot() {
        return options.state().newestSnapshot().map(PublishedSnapshot::manifest);
    }

    @Override
    public void close() {
        if (!stopping.compareAndSet(false, true)) {
            awaitClosed();
            return;
        }
        try {
            stop();
        } finally {
            closed.countDown();
        }
    }

    /**
     * Waits for a concurrent close, so that this caller does not go on to close resources that the engine still uses.
     */
    private void awaitClosed() {
        try {
            if (!closed.await(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("raft engine did not close within {} s", CLOSE_WAIT_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void stop() {
        if (watchdog != null) {
            watchdog.close();
        }
        if (leaderFailureDetector != null) {
            leaderFailureDetector.close();
        }
        if (service != null) {
            service.shutdown();
            try {
                service.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        threads.stop();
        inFlight.all().forEach(proposal -> proposal.fail(unknownAfterClose()));
        try {
            options.wal().wal().close();
        } catch (IOException e) {
            LOG.warn("log not closed cleanly reason={}", e.toString());
        }
        LOG.info("raft engine closed self={}", options.self());
    }

    private void fail(Throwable cause) {
        failed = true;
        if (!stopping.get()) {
            options.listener().fatal(cause);
        }
    }

    private static OutcomeUnknownException unknownAfterClose() {
        return new OutcomeUnknownException("the engine was closed before the outcome was known");
    }

    private static <T> CompletableFuture<T> rejected(ProposalRejectionReason reason, String message) {
        return CompletableFuture.failedFuture(new ProposalRejectedException(reason, message));
    }
}
