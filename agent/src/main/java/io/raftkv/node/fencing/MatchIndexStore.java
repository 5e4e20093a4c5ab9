package io.raftkv.node.fencing;

import io.raftkv.api.cluster.RecordedMatchIndex;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.MemberDirectory;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.SingleRecordCache;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.node.fencing.MatchIndexRecorder.MatchIndexes;
import io.raftkv.node.fencing.MatchIndexRecorder.MemberMatchIndex;
import io.raftkv.raft.PeerAddress;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The newest of these records that this node holds. Safe for any thread. */
public final class MatchIndexStore extends SingleRecordCache<MatchIndexes> {
    private static final Bytes KEY = Bytes.utf8("reach");
    /** More than a second's writes, in which there is a record. */
    private static final long ENTRIES_SEARCHED_MAX = 50_000;

    private static final long BYTES_SEARCHED_MAX = 256L << 20;

    /** What the log held at the start behind the state of the last snapshot, which is where each start begins. */
    private volatile MatchIndexes ahead = MatchIndexes.NOTHING;

    /** Base URLs in that record, and in the members' records after it. */
    private volatile Set<String> named = Set.of();

    private volatile long lastIndexAtStart;

    public MatchIndexStore() {
        super(KEY, MatchIndexes.class, MatchIndexes.NOTHING);
    }

    /** How far the log of the member at this address has reached at least; 0 when this node does not know. */
    public long of(PeerAddress address) {
        return newest().of(address.toString()).map(MemberMatchIndex::index).orElse(0L);
    }

    /** How far the log in the member's present data directory has reached at least; 0 when that is not known. */
    public long of(MemberRecord member) {
        return newest().of(member.address())
                .filter(reached -> reached.instanceId().equals(member.instanceId()))
                .map(MemberMatchIndex::index)
                .orElse(0L);
    }

    /** The same as an answer to the member itself; {@code null} when this node does not know. */
    public RecordedMatchIndex toldTo(String address) {
        return address == null
                ? null
                : newest().of(address)
                        .map(member -> new RecordedMatchIndex(member.instanceId(), member.index()))
                        .orElse(null);
    }

    /** Base URLs of all members, as far as this node knows. */
    Set<String> urls() {
        return Stream.concat(newest().members().stream().map(MemberMatchIndex::http), named.stream())
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /** Base URLs of the members that the log named at the start; none once a state has applied that log. */
    Set<String> urlsBehind(long appliedIndex) {
        return appliedIndex < lastIndexAtStart ? named : Set.of();
    }

    private MatchIndexes newest() {
        MatchIndexes applied = current().value();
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
            List<Mutation.Put> puts = entry.type() == WalEntryType.DATA ? systemPuts(entry) : List.of();
            puts.stream()
                    .filter(put -> MemberDirectory.isMemberKey(put.key()))
                    .forEach(put -> urls.add(decoded(put, MemberRecord.class).http()));
            Optional<Mutation.Put> found =
                    puts.stream().filter(put -> put.key().equals(KEY)).findFirst();
            if (found.isPresent()) {
                ahead = decoded(found.get(), MatchIndexes.class);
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
                .filter(command -> command instanceof Command.Write write && write.space() == KeyNamespace.SYSTEM)
                .flatMap(command -> ((Command.Write) command).mutations().stream())
                .filter(Mutation.Put.class::isInstance)
                .map(Mutation.Put.class::cast)
                .toList();
    }

    private static <T> T decoded(Mutation.Put put, Class<T> type) {
        return SystemRecordCache.decode(new StoredValue(0, put.value()), type).value();
    }

    public static Mutation put(MatchIndexes reached) {
        return new Mutation.Put(KEY, SystemRecordCache.encode(reached));
    }
}
