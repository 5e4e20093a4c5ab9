package io.raftkv.node.fencing;

import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.RaftEngine;
import io.raftkv.wal.Wal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Records each member's match index in the log. The leader runs this task every second while there are writes.
 *
 * <p>The record exposes a member whose disk was reverted in a way that boot IDs cannot reveal, such as from an image of
 * a running host. That member lacks entries that it acknowledged, and must not vote for a candidate that also lacks
 * them.
 */
public final class MatchIndexRecorder {
    /** The system property that overrides the interval, for tests that count every state change. */
    private static final String INTERVAL_PROPERTY = "raftkv.reachMillis";

    private static final Duration INTERVAL = Duration.ofMillis(Long.getLong(INTERVAL_PROPERTY, 1_000));

    private final NodeIdentity self;
    private final RaftEngine engine;
    private final Wal wal;
    private final MemberRecordCache directory;
    private final MatchIndexCache record;
    private final MembershipWriter changes;
    private final BooleanSupplier isLeader;
    private final LongSupplier revision;
    private final LongSupplier nanoClock;
    private long term;
    private long firstApplied;
    private long lastCheckNanos;

    /** Whether a write was committed between the last measurement and its record, which therefore does not cover it. */
    private boolean overtaken;

    /**
     * @param isLeader whether this node is the leader and has applied all entries from earlier terms
     * @param revision the state's revision, which increases with every change
     */
    public MatchIndexRecorder(
            NodeIdentity self,
            RaftEngine engine,
            Wal wal,
            MemberRecordCache directory,
            MatchIndexCache record,
            MembershipWriter changes,
            BooleanSupplier isLeader,
            LongSupplier revision,
            LongSupplier nanoClock) {
        this.self = self;
        this.engine = engine;
        this.wal = wal;
        this.directory = directory;
        this.record = record;
        this.changes = changes;
        this.isLeader = isLeader;
        this.revision = revision;
        this.nanoClock = nanoClock;
    }

    /** Samples the match indexes once per second and writes a record if they have advanced. */
    public void recordIfDue() {
        if (!isLeader.getAsBoolean()) {
            return;
        }
        long measuredRevision = revision.getAsLong();
        EngineStatus status = engine.status();
        if (status.term() != term) {
            term = status.term();
            firstApplied = status.appliedIndex();
            lastCheckNanos = nanoClock.getAsLong() - INTERVAL.toNanos();
        }
        if (status.membership().voters().size() < 2 || nanoClock.getAsLong() - lastCheckNanos < INTERVAL.toNanos()) {
            return;
        }
        lastCheckNanos = nanoClock.getAsLong();
        VersionedRecord<MatchIndexes> last = record.current();
        MatchIndexes now = measure(status);
        if (shouldWrite(last.value(), now, overtaken || measuredRevision != last.revision())) {
            changes.write(List.of(), MatchIndexCache.put(now));
            overtaken = revision.getAsLong() > measuredRevision + 1;
        }
    }

    /**
     * Returns whether a new record is needed. The previous record does not count as progress, or an idle cluster would
     * write forever. Members that lagged at that time are recorded again once they catch up.
     *
     * @param written whether anything was written since the last record
     */
    static boolean shouldWrite(MatchIndexes last, MatchIndexes now, boolean written) {
        return now.members().stream().anyMatch(member -> {
            long before =
                    last.find(member.address()).map(MemberMatchIndex::index).orElse(0L);
            return member.index() > before && (written || before < last.committed());
        });
    }

    /**
     * Collects the match indexes, capped at the commit index because uncommitted entries may be truncated. A member is
     * updated only if it has fsynced an entry in this term, which proves that all earlier entries are on its disk too.
     */
    private MatchIndexes measure(EngineStatus status) {
        long committed = status.commitIndex();
        Map<PeerAddress, PeerProgress> progress = engine.progress();
        List<MemberMatchIndex> members = new ArrayList<>();
        for (VersionedRecord<MemberRecord> known :
                directory.contents().members().values()) {
            MemberRecord member = known.value();
            boolean isSelf = member.nodeId().equals(self.nodeId());
            PeerProgress peer = progress.get(PeerAddress.parse(member.address()));
            long onDisk = isSelf ? wal.lastIndex() : peer == null ? 0 : peer.fsyncedIndex();
            if (member.instanceId() != null && onDisk > firstApplied) {
                members.add(new MemberMatchIndex(
                        member.address(), member.http(), member.instanceId(), Math.min(onDisk, committed)));
            } else {
                record.current()
                        .value()
                        .find(member.address())
                        .or(() -> placeholderFor(member))
                        .ifPresent(members::add);
            }
        }
        return new MatchIndexes(committed, members);
    }

    /** Returns an entry for a member that has acknowledged nothing yet, so that starting nodes can still contact it. */
    private static Optional<MemberMatchIndex> placeholderFor(MemberRecord member) {
        return Optional.ofNullable(member.instanceId())
                .map(instanceId -> new MemberMatchIndex(member.address(), member.http(), instanceId, 0));
    }
}
