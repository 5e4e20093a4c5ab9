package io.raftkv.node.watch;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Indexes watched ranges to find those that contain a key. Single keys are looked up by hash. Other ranges are indexed
 * by their keys' common prefix, so a change costs one lookup per distinct prefix length.
 */
final class WatchedRangeIndex<T> {
    private final Map<KeyRange, T> all = new HashMap<>();
    private final Map<Bytes, T> byKey = new HashMap<>();
    private final Map<Bytes, Map<KeyRange, T>> byPrefix = new HashMap<>();
    /** The number of ranges for each prefix length. */
    private final SortedMap<Integer, Integer> prefixLengths = new TreeMap<>();

    T computeIfAbsent(KeyRange range, Supplier<T> factory) {
        T value = all.get(range);
        if (value == null) {
            value = factory.get();
            all.put(range, value);
            if (range.isSingleKey()) {
                byKey.put(range.start(), value);
            } else {
                Bytes prefix = prefixOf(range);
                byPrefix.computeIfAbsent(prefix, unseen -> new LinkedHashMap<>(2))
                        .put(range, value);
                prefixLengths.merge(prefix.length(), 1, Integer::sum);
            }
        }
        return value;
    }

    void remove(KeyRange range) {
        all.remove(range);
        if (range.isSingleKey()) {
            byKey.remove(range.start());
            return;
        }
        Bytes prefix = prefixOf(range);
        byPrefix.get(prefix).remove(range);
        byPrefix.remove(prefix, Map.of());
        prefixLengths.compute(prefix.length(), (length, count) -> count == 1 ? null : count - 1);
    }

    Collection<T> all() {
        return all.values();
    }

    /** Adds the values of the ranges that contain the key to {@code matches}. */
    void find(Bytes key, List<T> matches) {
        T exact = byKey.get(key);
        if (exact != null) {
            matches.add(exact);
        }
        for (int length : prefixLengths.keySet()) {
            if (length > key.length()) {
                break;
            }
            byPrefix.getOrDefault(truncate(key, length), Map.of()).forEach((range, value) -> {
                if (range.contains(key)) {
                    matches.add(value);
                }
            });
        }
    }

    private static Bytes prefixOf(KeyRange range) {
        Bytes start = range.start();
        if (range.equals(KeyRange.prefix(start))) {
            return start;
        }
        return range.end() == null
                ? Bytes.EMPTY
                : truncate(
                        start,
                        Math.max(
                                0,
                                Arrays.mismatch(start.unsafeArray(), range.end().unsafeArray())));
    }

    private static Bytes truncate(Bytes key, int length) {
        return Bytes.wrap(Arrays.copyOf(key.unsafeArray(), length));
    }
}
