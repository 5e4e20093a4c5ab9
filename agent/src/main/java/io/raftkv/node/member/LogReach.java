package io.raftkv.node.member;

import io.raftkv.api.PeerHello;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.Command.Mutation;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.Space;
import io.raftkv.node.member.MemberDirectory.MemberRecord;
import io.raftkv.node.member.SystemRecords.Versioned;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.RaftEngine.EngineStatus;
import io.raftkv.raft.RaftEngine.PeerProgress;
import io.raftkv.store.StoredValue;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntry.EntryType;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records in the log itself how far the log of each member has reached: a duty of the leader, every second while there
 * are writes.
 *
 * <p>This gives away a member whose disk was put back to an earlier state while nobody could see that from its starts,
 * as with the disk image of a running machine. Such a member lacks entries that it confirmed. It must not vote for a
 * member that lacks them too.
 */
public final class LogReach {
    /** A system property, for tests that count every change of the state. */
    private static final String INTERVAL_MILLIS = "raftkv.reachMillis";

    private static final Duration INTERVAL = Duration.ofMillis(Long.getLong(INTERVAL_MILLIS, 1_000));

    private final NodeIdentity self;
    private final RaftEngine engine;
    private final Wal log;
    private final MemberDirectory directory;
    private final ReachRecord record;
    private final ConfigurationChanges changes;
    private final BooleanSupplier leads;
    private final LongSupplier revision;
    private final LongSupplier nanoClock;
    private long term;
    private long firstApplied;
    private long lookedNanos;

    /**
     * @param leads whether this node leads and has applied everything of earlier terms
     * @param revision of the state; grows with every change
     */
    public LogReach(
            NodeIdentity self,
            RaftEngine engine,
            Wal log,
            MemberDirectory directory,
            ReachRecord record,
            ConfigurationChanges changes,
            BooleanSupplier leads,
            LongSupplier revision,
            LongSupplier nanoClock) {
        this.self = self;
        this.engine = engine;
        this.log = log;
        this.directory = directory;
        this.record = record;
        this.changes = changes;
        this.leads = leads;
        this.revision = revision;
        this.nanoClock = nanoClock;
    }

    /** Measures once a second, and writes a record if there is something new. */
    public void look() {
        if (!leads.getAsBoolean()) {
            return;
        }
        EngineStatus status = engine.status();
        if (status.term() != term) {
            term = status.term();
            firstApplied = status.appliedIndex();
            lookedNanos = nanoClock.getAsLong() - INTERVAL.toNanos();
        }
        if (status.membership().voters().size() < 2 || nanoClock.getAsLong() - lookedNanos < INTERVAL.toNanos()) {
            return;
        }
        lookedNanos = nanoClock.getAsLong();
        Versioned<Reached> last = record.current();
        Reached now = measured(status);
        if (isWorthWriting(last.value(), now, revision.getAsLong() != last.revision())) {
            changes.write(List.of(), ReachRecord.put(now));
        }
    }

    /**
     * Not after its own last record, or an idle cluster would write for ever. But members that lagged then are recorded
     * once more when they have caught up.
     *
     * @param written whether anything was written since the last record
     */
    static boolean isWorthWriting(Reached last, Reached now, boolean written) {
        return now.members().stream().anyMatch(member -> {
            long before = last.of(member.address()).map(MemberReach::index).orElse(0L);
            return member.index() > before && (written || before < last.committed());
        });
    }

    /**
     * Only what is committed counts, because a member may have to drop the rest again. And only members that have
     * confirmed an entry of this term count: that entry is on their disk, and so is everything before it.
     */
    private Reached measured(EngineStatus status) {
        long committed = status.commitIndex();
        Map<PeerAddress, PeerProgress> progress = engine.progress();
        List<MemberReach> members = new ArrayList<>();
        for (Versioned<MemberRecord> known : directory.contents().members().values()) {
            MemberRecord member = known.value();
            boolean isSelf = member.nodeId().equals(self.nodeId());
            PeerProgress peer = progress.get(PeerAddress.parse(member.address()));
            long onDisk = isSelf ? log.lastIndex() : peer == null ? 0 : peer.matchIndex();
            if (member.instanceId() != null && onDisk > firstApplied) {
                members.add(new MemberReach(
                        member.address(), member.http(), member.instanceId(), Math.min(onDisk, committed)));
            } else {
                record.current()
                        .value()
                        .of(member.address())
                        .or(() -> onlyNamed(member))
                        .ifPresent(members::add);
            }
        }
        return new Reached(committed, members);
    }

    /** A member that has confirmed nothing yet stands in the record all the same, so that those who start can ask it. */
    private static Optional<MemberReach> onlyNamed(MemberRecord member) {
        return Optional.ofNullable(member.instanceId())
                .map(instanceId -> new MemberReach(member.address(), member.http(), instanceId, 0));
    }

    /**
     * As JSON under {@code reach} of the system space.
     *
     * @param committed up to which index entries were committed then
     */
    record Reached(long committed, List<MemberReach> members) {
        static final Reached NOTHING = new Reached(0, List.of());

        Reached {
            members = List.copyOf(members);
        }

        Optional<MemberReach> of(String address) {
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
    record MemberReach(String address, String http, String instanceId, long index) {}

    /** The newest of these records that this node holds. Safe for any thread. */
    public static final class ReachRecord extends SystemRecords.Single<Reached> {
        private static final Bytes KEY = Bytes.utf8("reach");
        /** More than a second's writes, in which there is a record. */
        private static final long ENTRIES_SEARCHED_MAX = 50_000;

        private static final long BYTES_SEARCHED_MAX = 256L << 20;

        /** What the log held at the start behind the state of the last snapshot, which is where each start begins. */
        private volatile Reached ahead = Reached.NOTHING;

        /** Base URLs in that record, and in the members' records after it. */
        private volatile Set<String> named = Set.of();

        private volatile long lastIndexAtStart;

        public ReachRecord() {
            super(KEY, Reached.class, Reached.NOTHING);
        }

        /** How far the log of the member at this address has reached at least; 0 when this node does not know. */
        public long of(PeerAddress address) {
            return newest().of(address.toString()).map(MemberReach::index).orElse(0L);
        }

        /** How far the log in the member's present data directory has reached at least; 0 when that is not known. */
        long of(MemberRecord member) {
            return newest().of(member.address())
                    .filter(reached -> reached.instanceId().equals(member.instanceId()))
                    .map(MemberReach::index)
                    .orElse(0L);
        }

        /** The same as an answer to the member itself; {@code null} when this node does not know. */
        PeerHello.Reached toldTo(String address) {
            return address == null
                    ? null
                    : newest().of(address)
                            .map(member -> new PeerHello.Reached(member.instanceId(), member.index()))
                            .orElse(null);
        }

        /** Base URLs of all members, as far as this node knows. */
        Set<String> urls() {
            return Stream.concat(newest().members().stream().map(MemberReach::http), named.stream())
                    .filter(Objects::nonNull)
                    .collect(Collectors.toSet());
        }

        /** Base URLs of the members that the log named at the start; none once a state has applied that log. */
        Set<String> urlsBehind(long appliedIndex) {
            return appliedIndex < lastIndexAtStart ? named : Set.of();
        }

        private Reached newest() {
            Reached applied = current().value();
            return ahead.committed() > applied.committed() ? ahead : applied;
        }

        /**
         * Finds the last record in the log, before anybody says what is committed. It is true even if it is never
         * committed itself.
         */
        public void search(Wal log, long appliedIndex) throws IOException {
            long first = Math.max(appliedIndex, log.lastIndex() - ENTRIES_SEARCHED_MAX) + 1;
            long bytes = 0;
            Set<String> urls = new HashSet<>();
            for (long index = log.lastIndex(); index >= first && bytes < BYTES_SEARCHED_MAX; index--) {
                WalEntry entry = log.read(index);
                bytes += entry.payload().length;
                List<Mutation.Put> puts = entry.type() == EntryType.DATA ? systemPuts(entry) : List.of();
                puts.stream()
                        .filter(put -> MemberDirectory.isMemberKey(put.key()))
                        .forEach(
                                put -> urls.add(decoded(put, MemberRecord.class).http()));
                Optional<Mutation.Put> found =
                        puts.stream().filter(put -> put.key().equals(KEY)).findFirst();
                if (found.isPresent()) {
                    ahead = decoded(found.get(), Reached.class);
                    ahead.members().forEach(member -> urls.add(member.http()));
                    break;
                }
            }
            urls.remove(null);
            named = Set.copyOf(urls);
            lastIndexAtStart = log.lastIndex();
        }

        private static List<Mutation.Put> systemPuts(WalEntry entry) {
            return CommandCodec.decode(entry.payload()).commands().stream()
                    .filter(command -> command instanceof Command.Write write && write.space() == Space.SYSTEM)
                    .flatMap(command -> ((Command.Write) command).mutations().stream())
                    .filter(Mutation.Put.class::isInstance)
                    .map(Mutation.Put.class::cast)
                    .toList();
        }

        private static <T> T decoded(Mutation.Put put, Class<T> type) {
            return SystemRecords.decode(new StoredValue(0, put.value()), type).value();
        }

        static Mutation put(Reached reached) {
            return new Mutation.Put(KEY, SystemRecords.encode(reached));
        }
    }
}
