package io.raftkv.node;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.ClusterRecordCache;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Measures the age of the first change after a log entry. Bookkeeping entries are not changes: an idle cluster writes
 * them too, and so does every backup. The meter reads the WAL on demand, so it adds nothing to the write path.
 * Thread-safe.
 */
final class BackupLagMeter {
    private static final KeyRange POSITION_KEYS = KeyRange.prefix(ClusterRecordCache.key(BackupPosition.RECORD_PREFIX));
    private static final int SEARCHES_MAX = 64;
    private static final Duration LAG_MIN = Duration.ofMillis(1);

    private final Wal wal;
    private final LongSupplier appliedIndex;
    private final LongSupplier clockMillis;

    /** The searches by starting index, so that polling reads each entry only once. */
    private final Cache<Long, Search> searches = Caffeine.newBuilder()
            .maximumSize(SEARCHES_MAX)
            .executor(Runnable::run)
            .build();

    private static final class Search {
        long lastRead;
        OptionalLong changeMillis = OptionalLong.empty();

        Search(long index) {
            lastRead = index;
        }
    }

    BackupLagMeter(Wal wal, LongSupplier appliedIndex, LongSupplier clockMillis) {
        this.wal = wal;
        this.appliedIndex = appliedIndex;
        this.clockMillis = clockMillis;
    }

    /** Returns the lag, which is zero only if there is no later change, or empty if this node lacks the entry. */
    synchronized Optional<Duration> after(long index) {
        long applied = appliedIndex.getAsLong();
        if (index < wal.firstIndex() || index > applied) {
            return Optional.empty();
        }
        Search search = searches.get(index, Search::new);
        while (search.changeMillis.isEmpty() && search.lastRead < applied) {
            WalEntry entry = read(search.lastRead + 1);
            if (entry == null) {
                // An entry can be applied before it reaches this node's disk. It is then new, and may be a change.
                return Optional.of(LAG_MIN);
            }
            search.lastRead = entry.index();
            if (isChange(entry)) {
                search.changeMillis = OptionalLong.of(entry.stampMillis());
            }
        }
        return Optional.of(search.changeMillis.isEmpty() ? Duration.ZERO : since(search.changeMillis.getAsLong()));
    }

    /** Returns a timestamp's age, which is positive even if the leader's clock is ahead. */
    Duration since(long stampMillis) {
        return Duration.ofMillis(Math.max(LAG_MIN.toMillis(), clockMillis.getAsLong() - stampMillis));
    }

    private WalEntry read(long index) {
        try {
            return wal.read(index);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isChange(WalEntry entry) {
        return entry.type() == WalEntryType.DATA
                && !CommandCodec.decode(entry.payload()).commands().stream().allMatch(BackupLagMeter::isBookkeeping);
    }

    static boolean isBookkeeping(Command command) {
        if (command instanceof Command.Write write && write.space() == KeyNamespace.SYSTEM) {
            // A compaction's empty write counts as a change, so that backups move past the segments to be deleted.
            return !write.mutations().isEmpty()
                    && write.mutations().stream()
                            .map(Mutation::key)
                            .allMatch(key -> key.equals(MatchIndexCache.KEY) || POSITION_KEYS.contains(key));
        }
        return command.equals(Command.Expire.TICK)
                || command instanceof Command.Prune
                || command instanceof Command.PruneHistory;
    }
}
