package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the keys for a history, as disjoint ranges and single keys.
 *
 * @param single the keys that were specified individually
 */
record HistoryKeyFilter(SortedSet<Bytes> single, List<KeyRange> ranges) {
    static HistoryKeyFilter of(List<Bytes> singleKeys, List<KeyRange> ranges) {
        List<KeyRange> outermost = ranges.stream()
                .filter(range -> ranges.stream().noneMatch(other -> !other.equals(range) && covers(other, range)))
                .distinct()
                .sorted(Comparator.comparing(KeyRange::start))
                .toList();
        return new HistoryKeyFilter(
                singleKeys.stream()
                        .filter(key -> outermost.stream().noneMatch(range -> range.contains(key)))
                        .collect(Collectors.toCollection(TreeSet::new)),
                outermost);
    }

    /** Checks containment, which is sufficient because prefix ranges never partially overlap. */
    private static boolean covers(KeyRange outer, KeyRange inner) {
        return outer.intersect(inner).equals(inner);
    }

    List<KeyRange> inKeyOrder() {
        return Stream.concat(single.stream().map(KeyRange::only), ranges.stream())
                .sorted(Comparator.comparing(KeyRange::start))
                .toList();
    }

    boolean contains(Bytes key) {
        return single.contains(key) || ranges.stream().anyMatch(range -> range.contains(key));
    }
}
