package io.raftkv.node.fencing;

import io.raftkv.node.cluster.MemberDirectory;
import io.raftkv.node.cluster.MemberRecord;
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
 * Records in the log itself how far the log of each member has reached: a duty of the leader, every second while there
 * are writes.
 *
 * <p>This gives away a member whose disk was put back to an earlier state while nobody could see that from its starts,
 * as with the disk image of a running machine. Such a member lacks entries that it confirmed. It must not vote for a
 * member that lacks them too.
 */
public final class MatchIndexRecorder {
    /** A system property, for tests that count every change of the state. */
    private static final String INTERVAL_PROPERTY = "raftkv.reachMillis";

    private static final Duration INTERVAL = Duration.ofMillis(Long.getLong(INTERVAL_PROPERTY, 1_000));

    private final NodeIdentity self;
    private final RaftEngine engine;
    private final Wal wal;
    private final MemberDirectory directory;
    private final MatchIndexStore record;
    private final MembershipWriter changes;
    private final BooleanSupplier isLeader;
    private final LongSupplier revision;
    private final LongSupplier nanoClock;
    private long term;
    private long firstApplied;
    private long lastCheckNanos;

    /**
     * @param isLeader whether this node leads and has applied everything of earlier terms
     * @param revision of the state; grows with every change
     */
    public MatchIndexRecorder(
            NodeIdentity self,
            RaftEngine engine,
            Wal wal,
            MemberDirectory directory,
            MatchIndexStore record,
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

    /** Measures once a second, and writes a record if there is something new. */
    public void recordIfDue() {
        if (!isLeader.getAsBoolean()) {
            return;
        }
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
        if (shouldWrite(last.value(), now, revision.getAsLong() != last.revision())) {
            changes.write(List.of(), MatchIndexStore.put(now));
        }
    }

    /**
     * Not after its own last record, or an idle cluster would write for ever. But members that lagged then are recorded
     * once more when they have caught up.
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
     * Only what is committed counts, because a member may have to drop the rest again. And only members that have
     * confirmed an entry of this term count: that entry is on their disk, and so is everything before it.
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
            long onDisk = isSelf ? wal.lastIndex() : peer == null ? 0 : peer.matchIndex();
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

    /** A member that has confirmed nothing yet stands in the record all the same, so that those who start can ask it. */
    private static Optional<MemberMatchIndex> placeholderFor(MemberRecord member) {
        return Optional.ofNullable(member.instanceId())
                .map(instanceId -> new MemberMatchIndex(member.address(), member.http(), instanceId, 0));
    }

    /**
     * As JSON under {@code reach} of the system space.
     *
     * @param committed up to which index entries were committed then
     */
    public record MatchIndexes(long committed, List<MemberMatchIndex> members) {
        static final MatchIndexes EMPTY = new MatchIndexes(0, List.of());

        public MatchIndexes {
            members = List.copyOf(members);
        }

        Optional<MemberMatchIndex> find(String address) {
            return members.stream()
                    .filter(member -> member.address().equals(address))
                    .findFirst();
        }
    }

    /**
     * @param address Raft address of the member
     * @param http its base URL, for a member that starts and has to ask before it has applied anything
     * @param instanceId of its data directory
     * @param index a committed entry that is on its disk, with everything before it
     */
    public record MemberMatchIndex(String address, String http, String instanceId, long index) {}
}
