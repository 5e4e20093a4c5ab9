package io.raftkv.node.watch;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Indexes watched ranges to find those that contain a key. Single keys are looked up by hash. Other ranges are indexed
 * by their keys' common prefix, so a change costs one lookup per distinct prefix length.
 */
final class WatchedRangeIndex {
    private final Map<KeyRange, WatchTopic> all = new HashMap<>();
    private final Map<Bytes, WatchTopic> byKey = new HashMap<>();
    private final Map<Bytes, List<WatchTopic>> byPrefix = new HashMap<>();
    /** The number of topics for each prefix length. */
    private final SortedMap<Integer, Integer> prefixLengths = new TreeMap<>();

    /** @param revision the revision up to which changes have been dispatched */
    WatchTopic add(KeyRange range, Watcher watcher, long revision) {
        WatchTopic topic = all.get(range);
        if (topic == null) {
            topic = new WatchTopic(range, revision);
            all.put(range, topic);
            if (range.isSingleKey()) {
                byKey.put(range.start(), topic);
            } else {
                Bytes prefix = prefixOf(range);
                byPrefix.computeIfAbsent(prefix, unseen -> new ArrayList<>(1)).add(topic);
                prefixLengths.merge(prefix.length(), 1, Integer::sum);
            }
        }
        topic.watchers.add(watcher);
        return topic;
    }

    void remove(WatchTopic topic, Watcher watcher) {
        topic.watchers.remove(watcher);
        if (!topic.watchers.isEmpty()) {
            return;
        }
        all.remove(topic.range);
        if (topic.range.isSingleKey()) {
            byKey.remove(topic.range.start());
            return;
        }
        Bytes prefix = prefixOf(topic.range);
        byPrefix.get(prefix).remove(topic);
        byPrefix.remove(prefix, List.of());
        prefixLengths.compute(prefix.length(), (length, count) -> count == 1 ? null : count - 1);
    }

    Collection<WatchTopic> all() {
        return all.values();
    }

    /** Adds the topics that contain the key to {@code matches}. */
    void find(Bytes key, List<WatchTopic> matches) {
        WatchTopic exact = byKey.get(key);
        if (exact != null) {
            matches.add(exact);
        }
        for (int length : prefixLengths.keySet()) {
            if (length > key.length()) {
                break;
            }
            for (WatchTopic topic : byPrefix.getOrDefault(truncate(key, length), List.of())) {
                if (topic.range.contains(key)) {
                    matches.add(topic);
                }
            }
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
