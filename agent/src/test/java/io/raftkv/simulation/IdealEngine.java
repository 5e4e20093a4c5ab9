package io.raftkv.simulation;

import io.raftkv.api.ApiException;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.node.SteppedNode;
import io.raftkv.raft.EngineListener;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.Membership;
import io.raftkv.raft.OutcomeUnknownException;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.raft.jraft.SteppedLog;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.ApplyResult;
import io.raftkv.statemachine.CommittedEntry;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One member of an {@link IdealGroup}. It uses the real log and state machine, and the group drives both. */
final class IdealEngine extends RaftEngineStub {
    private final Machine machine;
    private final IdealGroup group;
    private final PeerAddress self;
    private final SteppedLog log;
    private final ReplicatedStateMachine state;
    private final EngineListener listener;
    private final TreeMap<Long, CompletableFuture<ProposalResult>> proposals = new TreeMap<>();
    private long commitIndex;
    private long appliedIndex;
    private long termStartIndex = Long.MAX_VALUE;
    private boolean closed;
    private boolean commitsImmediately;
    private boolean diskStalled;
    private boolean statusCached;

    /** The leader that last sent entries to this node. */
    private IdealEngine knownLeader;

    /** The status that an isolated engine keeps reporting, or {@code null} while the engine is connected. */
    private EngineStatus isolatedStatus;

    IdealEngine(
            Machine machine,
            IdealGroup group,
            PeerAddress self,
            SteppedLog log,
            ReplicatedStateMachine state,
            EngineListener listener) {
        this.machine = machine;
        this.group = group;
        this.self = self;
        this.log = log;
        this.state = state;
        this.listener = listener;
        this.appliedIndex = state.header().applied().index();
        this.commitIndex = appliedIndex;
    }

    Machine machine() {
        return machine;
    }

    IdealGroup group() {
        return group;
    }

    PeerAddress self() {
        return self;
    }

    SteppedLog log() {
        return log;
    }

    ReplicatedStateMachine state() {
        return state;
    }

    boolean isAlive() {
        return !closed && isolatedStatus == null && !machine.isPowerCut() && machine.engine() == this;
    }

    boolean isClosed() {
        return closed;
    }

    /** Isolates the engine from Raft, but not from hellos. A leader keeps its role, like a frozen process. */
    void isolate() {
        if (isolatedStatus == null) {
            knownLeader = null;
            isolatedStatus = status();
            group.disconnect(this);
            group.recordEvent(machine.id() + " is isolated as " + isolatedStatus.role());
        }
    }

    /** Makes a follower keep new entries only in memory. The follower still acknowledges the leader's probes. */
    void stallDisk() {
        diskStalled = group.leader() != this;
        group.recordEvent(machine.id() + " has a stalled disk: " + diskStalled);
    }

    boolean isDiskStalled() {
        return diskStalled;
    }

    /** Omits uncommitted entries from the status, like a real engine whose lock has been busy since startup. */
    void cacheStatus() {
        statusCached = true;
    }

    void endFaults() {
        diskStalled = false;
        statusCached = false;
        if (isolatedStatus != null) {
            isolatedStatus = null;
            onLeadershipLost();
            group.connect(this);
            group.recordEvent(machine.id() + " is connected again");
        }
    }

    void follow(IdealEngine leader) {
        knownLeader = leader;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    void commitUpTo(long index) {
        commitIndex = Math.max(commitIndex, Math.min(index, log.wal().lastIndex()));
    }

    /**
     * Runs a request on this leader, and commits each of the request's proposals before the proposal returns.
     *
     * @return empty if the request failed, or would wait behind proposals that no majority has stored
     */
    <T> Optional<T> serve(Function<SteppedNode, T> request) {
        group.settle();
        if (!isAlive() || !proposals.isEmpty()) {
            return Optional.empty();
        }
        commitsImmediately = true;
        try {
            return Optional.of(request.apply(machine.node()));
        } catch (ApiException | NullPointerException failed) {
            return Optional.empty();
        } finally {
            commitsImmediately = false;
        }
    }

    void becomeLeader(long firstIndexOfTerm) {
        termStartIndex = firstIndexOfTerm;
    }

    /** Handles a loss of leadership or a shutdown. Pending proposals fail with an unknown outcome. */
    void onLeadershipLost() {
        boolean wasLeader = termStartIndex <= appliedIndex;
        termStartIndex = Long.MAX_VALUE;
        List<CompletableFuture<ProposalResult>> pending = new ArrayList<>(proposals.values());
        proposals.clear();
        pending.forEach(future -> future.completeExceptionally(new OutcomeUnknownException("no longer the leader")));
        if (wasLeader) {
            listener.leadershipLost(0);
        }
    }

    @Override
    public CompletableFuture<ProposalResult> propose(CommandGroup commands) {
        if (!isAlive() || group.leader() != this) {
            return CompletableFuture.failedFuture(
                    new ProposalRejectedException(ProposalRejectionReason.NOT_LEADER, "not the leader"));
        }
        CompletableFuture<ProposalResult> future = new CompletableFuture<>();
        long index = group.add(WalEntryType.DATA, commands.stampMillis(), CommandCodec.encode(commands));
        proposals.put(index, future);
        if (commitsImmediately) {
            group.settle();
            future.completeExceptionally(new OutcomeUnknownException("no majority"));
        }
        return future;
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        if (!isAlive() || !group.confirmsLeader() || !group.replicatesTo(self)) {
            return CompletableFuture.failedFuture(
                    new ProposalRejectedException(ProposalRejectionReason.NOT_LEADER, "no leader"));
        }
        long index = group.commitIndex();
        if (group.leader() != this) {
            group.replicate(this, Integer.MAX_VALUE);
        }
        apply(Integer.MAX_VALUE);
        return appliedIndex >= index
                ? CompletableFuture.completedFuture(appliedIndex)
                : CompletableFuture.failedFuture(new OutcomeUnknownException("not caught up"));
    }

    @Override
    public EngineStatus status() {
        if (isolatedStatus != null && !closed) {
            return isolatedStatus;
        }
        IdealEngine leader = group.leader();
        boolean leads = leader == this;
        EngineRole role = closed ? EngineRole.INACTIVE : leads ? EngineRole.LEADER : EngineRole.FOLLOWER;
        boolean knowsLeader =
                !closed && leader != null && (leads || (knownLeader == leader && group.replicatesTo(self)));
        long lastIndex = leads ? group.lastIndex() : log.wal().lastIndex();
        return new EngineStatus(
                role,
                knowsLeader ? Optional.of(leader.self()) : Optional.empty(),
                group.term(),
                commitIndex,
                appliedIndex,
                statusCached ? commitIndex : lastIndex,
                group.membership());
    }

    @Override
    public Map<PeerAddress, PeerProgress> progress() {
        return group.leader() == this ? group.progress() : Map.of();
    }

    @Override
    public CompletableFuture<Void> addNonvoter(PeerAddress peer) {
        return change(group.with(peer, false));
    }

    @Override
    public CompletableFuture<Void> addVoter(PeerAddress peer) {
        return change(group.with(peer, true));
    }

    @Override
    public CompletableFuture<Void> remove(PeerAddress peer) {
        return change(group.without(peer));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerAddress to) {
        if (!isAlive() || group.leader() != this) {
            return CompletableFuture.failedFuture(
                    new ProposalRejectedException(ProposalRejectionReason.NOT_LEADER, "not the leader"));
        }
        group.transferTo(to);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<SnapshotManifest> snapshot() {
        throw new AssertionError("the simulation creates snapshots with publish()");
    }

    private CompletableFuture<Void> change(Membership next) {
        if (!isAlive() || group.leader() != this || group.hasPendingChange()) {
            return CompletableFuture.failedFuture(
                    new ProposalRejectedException(ProposalRejectionReason.NOT_LEADER, "not now"));
        }
        long index = group.add(
                WalEntryType.CONFIGURATION, 0, GroupConfiguration.stable(next).encode());
        group.settle();
        return group.leader() == this && group.commitIndex() >= index
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new OutcomeUnknownException("no majority"));
    }

    /** Applies committed entries in batches, as the real engine's apply thread does. */
    void apply(int entriesMax) {
        long to = Math.min(commitIndex, appliedIndex + Math.min(entriesMax, Integer.MAX_VALUE / 2));
        while (isAlive() && appliedIndex < to) {
            List<CommittedEntry> batch = new ArrayList<>();
            long index = appliedIndex + 1;
            for (; index <= to; index++) {
                WalEntry entry = read(index);
                if (entry.type() == WalEntryType.CONFIGURATION) {
                    break;
                }
                if (entry.type() == WalEntryType.DATA) {
                    batch.add(new CommittedEntry(
                            new LogPosition(entry.term(), index), CommandCodec.decode(entry.payload())));
                }
            }
            if (!batch.isEmpty()) {
                applyBatch(batch);
            }
            if (index <= to) {
                state.recordMembership(membershipAt(index));
                index++;
            }
            appliedIndex = index - 1;
        }
        if (isAlive() && termStartIndex <= appliedIndex) {
            termStartIndex = Long.MIN_VALUE;
            listener.leadershipGained(group.term());
        }
    }

    private void applyBatch(List<CommittedEntry> batch) {
        ApplyResult applied = state.apply(batch);
        listener.applied(applied);
        group.oracle().checkState(machine.id(), applied.header());
        for (int i = 0; i < batch.size(); i++) {
            long index = batch.get(i).position().index();
            if (!applied.results().get(i).isEmpty()) {
                group.oracle()
                        .checkResults(machine.id(), index, applied.results().get(i));
            }
            CompletableFuture<ProposalResult> proposal = proposals.remove(index);
            if (proposal != null) {
                proposal.complete(new ProposalResult(
                        batch.get(i).position(), applied.results().get(i), 0, -1));
            }
        }
    }

    private Membership membershipAt(long index) {
        return GroupConfiguration.decode(read(index).payload()).membership();
    }

    private WalEntry read(long index) {
        WalEntry entry = log.read(index);
        if (entry == null) {
            throw new Violation(
                    machine.id() + " lacks entry " + index + " of its log, although it had synced the entry");
        }
        return entry;
    }

    /** Publishes a snapshot and compacts the log, as the real engine does. */
    void publish() throws IOException {
        if (appliedIndex == 0) {
            return;
        }
        long index = appliedIndex;
        state.skip(new LogPosition(
                log.wal().termAt(index) > 0
                        ? log.wal().termAt(index)
                        : group.oracle().termAt(index),
                index));
        PublishedSnapshot published = state.publish();
        group.oracle().checkState(machine.id() + "'s snapshot", header(published));
        log.truncatePrefix(index + 1);
    }

    private StateHeader header(PublishedSnapshot published) throws IOException {
        return machine.headerOf(published);
    }

    /** Advances the indexes after a snapshot from the leader has replaced the state. */
    void onSnapshotInstalled(long index) {
        appliedIndex = Math.max(appliedIndex, index);
        commitIndex = Math.max(commitIndex, index);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            group.disconnect(this);
            onLeadershipLost();
            machine.closeLog(log);
        }
    }
}
