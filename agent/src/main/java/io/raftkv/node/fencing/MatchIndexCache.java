package io.raftkv.node.fencing;

import io.raftkv.api.cluster.RecordedMatchIndex;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.SingleRecordCache;
import io.raftkv.node.cluster.SystemRecordCache;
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

/** Holds the latest record of the members' match indexes that is known to this node. Thread-safe. */
public final class MatchIndexCache extends SingleRecordCache<MatchIndexes> {
    public static final Bytes KEY = Bytes.utf8("reach");
    /** Covers more than one second of writes, and therefore at least one record. */
    private static final long MAX_SCANNED_ENTRIES = 50_000;

    private static final long MAX_SCANNED_BYTES = 256L << 20;

    /** The record found at startup in the WAL after the last snapshot, from which every startup begins. */
    private volatile MatchIndexes fromWal = MatchIndexes.EMPTY;

    /** The base URLs in that record and in subsequent member records. */
    private volatile Set<String> urlsFromWal = Set.of();

    private volatile long lastIndexAtStart;

    public MatchIndexCache() {
        super(KEY, MatchIndexes.class, MatchIndexes.EMPTY);
    }

    /** Returns a lower bound on the last log index of the member at this address, or 0 if unknown. */
    public long matchIndexOf(PeerAddress address) {
        return newest().find(address.toString()).map(MemberMatchIndex::index).orElse(0L);
    }

    /** Returns a lower bound on the last log index in the member's current data directory, or 0 if unknown. */
    public long matchIndexOf(MemberRecord member) {
        return newest().find(member.address())
                .filter(reached -> reached.instanceId().equals(member.instanceId()))
                .map(MemberMatchIndex::index)
                .orElse(0L);
    }

    /** Returns the match index to report to the member in a hello response, or {@code null} if unknown. */
    public RecordedMatchIndex forHello(String address) {
        return address == null
                ? null
                : newest().find(address)
                        .map(member -> new RecordedMatchIndex(member.instanceId(), member.index()))
                        .orElse(null);
    }

    /** Returns the base URLs of all known members. */
    Set<String> urls() {
        return Stream.concat(newest().members().stream().map(MemberMatchIndex::http), urlsFromWal.stream())
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /** Returns the member URLs found in the WAL at startup, or an empty set once those entries are applied. */
    Set<String> unappliedUrls(long appliedIndex) {
        return appliedIndex < lastIndexAtStart ? urlsFromWal : Set.of();
    }

    private MatchIndexes newest() {
        MatchIndexes applied = current().value();
        return fromWal.committed() > applied.committed() ? fromWal : applied;
    }

    /**
     * Finds the last record in the WAL before the commit index is known. The record is accurate even if it is never
     * committed.
     */
    public void scanWal(Wal wal, long appliedIndex) throws IOException {
        long first = Math.max(appliedIndex, wal.lastIndex() - MAX_SCANNED_ENTRIES) + 1;
        long bytes = 0;
        Set<String> urls = new HashSet<>();
        for (long index = wal.lastIndex(); index >= first && bytes < MAX_SCANNED_BYTES; index--) {
            WalEntry entry = wal.read(index);
            bytes += entry.payload().length;
            List<Mutation.Put> puts = systemChanges(entry).stream()
                    .filter(Mutation.Put.class::isInstance)
                    .map(Mutation.Put.class::cast)
                    .toList();
            puts.stream()
                    .filter(put -> MemberRecordCache.isMemberKey(put.key()))
                    .forEach(
                            put -> urls.add(decodeValue(put, MemberRecord.class).http()));
            Optional<Mutation.Put> found =
                    puts.stream().filter(put -> put.key().equals(KEY)).findFirst();
            if (found.isPresent()) {
                fromWal = decodeValue(found.get(), MatchIndexes.class);
                fromWal.members().forEach(member -> urls.add(member.http()));
                break;
            }
        }
        urls.remove(null);
        urlsFromWal = Set.copyOf(urls);
        lastIndexAtStart = wal.lastIndex();
    }

    /** @param entry {@code null} if the entry has been truncated */
    static List<Mutation> systemChanges(WalEntry entry) {
        if (entry == null || entry.type() != WalEntryType.DATA) {
            return List.of();
        }
        return CommandCodec.decode(entry.payload()).commands().stream()
                .filter(command -> command instanceof Command.Write write && write.space() == KeyNamespace.SYSTEM)
                .flatMap(command -> ((Command.Write) command).mutations().stream())
                .toList();
    }

    private static <T> T decodeValue(Mutation.Put put, Class<T> type) {
        return SystemRecordCache.decode(new StoredValue(0, put.value()), type).value();
    }

    public static Mutation put(MatchIndexes matchIndexes) {
        return new Mutation.Put(KEY, SystemRecordCache.encode(matchIndexes));
    }
}
