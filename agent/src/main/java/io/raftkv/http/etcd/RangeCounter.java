package io.raftkv.http.etcd;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.function.Function;

/**
 * Counts the keys that remain after a page. Every page reports that number, so counting them anew would make a list
 * quadratic. The count at a revision never changes, so a later page subtracts only the keys in between. Thread-safe.
 */
final class RangeCounter {
    private static final int CACHED_BYTES_MAX = 1 << 20;
    private static final int OVERHEAD_BYTES = 256;

    private final Cache<ListKey, Remainder> remainders = Caffeine.newBuilder()
            .maximumWeight(CACHED_BYTES_MAX)
            .weigher(RangeCounter::sizeBytes)
            .executor(Runnable::run)
            .build();

    private record ListKey(long revision, Bytes end) {}

    private record Remainder(Bytes start, long count) {}

    /** @param stateFor supplies the state at the revision, for a range of keys */
    long count(Function<KeyRange, KeySpaceReader> stateFor, long revision, KeyRange range) {
        ListKey list = new ListKey(revision, range.end());
        Remainder earlier = remainders.getIfPresent(list);
        boolean continues = earlier != null && earlier.start().compareTo(range.start()) <= 0;
        KeyRange counted = continues ? new KeyRange(earlier.start(), range.start()) : range;
        long found = stateFor.apply(counted).count(counted);
        long count = continues ? earlier.count() - found : found;
        remainders.put(list, new Remainder(range.start(), count));
        return count;
    }

    private static int sizeBytes(ListKey list, Remainder remainder) {
        return OVERHEAD_BYTES
                + remainder.start().length()
                + (list.end() == null ? 0 : list.end().length());
    }
}
