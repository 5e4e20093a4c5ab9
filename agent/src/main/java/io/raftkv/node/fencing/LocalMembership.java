package io.raftkv.node.fencing;

import io.raftkv.api.cluster.LoggedMembers;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.wal.Wal;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads what this node's own state and WAL prove about the members. After a restart, the state is that of the last
 * snapshot until there is a leader, so only the WAL has the later joins and removals. Thread-safe.
 */
public final class LocalMembership {
    private final NodeIdentity self;
    private final MemberRecordCache applied;
    private final MatchIndexCache matchIndexes;
    private final Wal wal;
    private final Supplier<LogPosition> appliedPosition;
    private final Set<String> removedUrls = new HashSet<>();
    private final Set<String> seenUrls = new HashSet<>();
    private MemberRecordCache logged;

    /** The end of the log that {@link #logged} reflects, or {@code null} if the WAL could not be read. */
    private LogPosition loggedUpTo;

    /** @param appliedPosition the last log entry that {@code applied} reflects */
    public LocalMembership(
            NodeIdentity self,
            MemberRecordCache applied,
            MatchIndexCache matchIndexes,
            Wal wal,
            Supplier<LogPosition> appliedPosition) {
        this.self = self;
        this.applied = applied;
        this.matchIndexes = matchIndexes;
        this.wal = wal;
        this.appliedPosition = appliedPosition;
    }

    /** Returns the members at the end of the log, or empty if the WAL was closed before it could be read. */
    public synchronized Optional<LoggedMembers> members() {
        readLog();
        return Optional.ofNullable(loggedUpTo)
                .map(end -> new LoggedMembers(
                        end.term(), end.index(), logged.contents().idsByUrl()));
    }

    public boolean hasAppliedOwnJoin() {
        return applied.hasRecordOf(self);
    }

    /** Returns whether this node's state or WAL has its join. */
    public synchronized boolean hasStoredOwnJoin() {
        return hasAppliedOwnJoin() || (members().isPresent() && logged.hasRecordOf(self));
    }

    long appliedIndex() {
        return appliedPosition.get().index();
    }

    /** Returns the last position in the WAL or the state. The engine's status is not used, because it may be cached. */
    LogPosition end() {
        LogPosition state = appliedPosition.get();
        LogPosition log = new LogPosition(wal.lastTerm(), wal.lastIndex());
        return state.index() >= log.index() ? state : log;
    }

    /** Returns the last index at which this node's own records show its data directory as a member's, or 0. */
    long lastIndexAsMember() {
        long index = appliedIndex();
        RecordedPeerState own = applied.contents()
                .stateOf(self.nodeId(), matchIndexes.forHello(self.address().toString()));
        return FencingPolicy.lastIndexAsMember(self, own, index);
    }

    /**
     * Returns the member that a response from the URL speaks for, or empty if the responder is no witness. A sole member
     * and a joining node know no other witnesses, so they accept any address that is not a removed member's.
     */
    synchronized Optional<String> witnessAt(String url, String responder) {
        readLog();
        String member = logged.contents().idsByUrl().get(url);
        boolean knowsOthers = loggedUpTo != null
                && logged.hasRecordOf(self)
                && logged.contents().members().size() > 1;
        boolean isFormer = removedUrls.contains(url)
                || (knowsOthers
                        && (seenUrls.contains(url)
                                || !logged.contents().members().containsKey(responder)));
        return Optional.ofNullable(member != null || isFormer ? member : responder);
    }

    /** A missing record proves nothing until this node has applied its own join. */
    synchronized boolean isKnownNonmember(String nodeId) {
        readLog();
        return loggedUpTo != null
                && hasAppliedOwnJoin()
                && !logged.contents().members().containsKey(nodeId);
    }

    /**
     * Applies the WAL's membership changes to a copy of the records. Even an uncommitted deletion of a record proves a
     * removal, because a leader deletes the record only after the member has left the Raft configuration.
     */
    private void readLog() {
        LogPosition end = end();
        if (end.equals(loggedUpTo)) {
            return;
        }
        long first = appliedIndex() + 1;
        logged = applied.copy();
        collectUrls();
        try {
            for (long index = first; index <= end.index(); index++) {
                for (Mutation change : MatchIndexCache.systemChanges(wal.read(index))) {
                    logged.onApplied(
                            change.key(), change instanceof Mutation.Put put ? new StoredValue(0, put.value()) : null);
                    collectUrls();
                }
            }
            loggedUpTo = end;
        } catch (IOException closedWithTheEngine) {
            loggedUpTo = null;
        }
    }

    /** Runs after every change, because a join with the same ID deletes a tombstone, and a new epoch deletes all records. */
    private void collectUrls() {
        seenUrls.addAll(logged.contents().idsByUrl().keySet());
        logged.contents().tombstones().values().stream()
                .map(tombstone -> tombstone.value().http())
                .filter(url -> url != null)
                .forEach(removedUrls::add);
    }
}
