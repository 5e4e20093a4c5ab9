package io.raftkv.raft.jraft;

import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.Membership;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Tracks the active Raft configuration at each index in the log. Updated by the log thread, and read by the apply
 * thread and status calls. The engine's own callbacks for committed configurations are incomplete: they omit nonvoters
 * and any change without a joint stage.
 */
final class ConfigurationHistory {
    private final ConcurrentSkipListMap<Long, GroupConfiguration> byIndex = new ConcurrentSkipListMap<>();

    /**
     * Creates a history.
     *
     * @param initial the membership before the first entry
     */
    ConfigurationHistory(Membership initial) {
        byIndex.put(0L, GroupConfiguration.stable(initial));
    }

    void add(long index, GroupConfiguration configuration) {
        byIndex.put(index, configuration);
    }

    /** Returns the membership once the entry at {@code index} has taken effect. */
    Membership membershipAt(long index) {
        return byIndex.floorEntry(Math.max(0, index)).getValue().membership();
    }

    /** Returns the index of the configuration that is active at {@code index}, or 0 for the initial configuration. */
    long activeIndexAt(long index) {
        return byIndex.floorKey(Math.max(0, index));
    }

    /** Discards the configurations above {@code lastIndexKept}. */
    void truncateSuffix(long lastIndexKept) {
        byIndex.tailMap(lastIndexKept, false).clear();
    }

    /**
     * Discards the configurations below {@code firstIndexKept}, except the configuration that is active at that index.
     */
    void truncatePrefix(long firstIndexKept) {
        Map.Entry<Long, GroupConfiguration> active = byIndex.floorEntry(firstIndexKept);
        if (active != null && active.getKey() > 0) {
            byIndex.put(0L, active.getValue());
            byIndex.subMap(0L, false, active.getKey(), false).clear();
        }
    }
}
