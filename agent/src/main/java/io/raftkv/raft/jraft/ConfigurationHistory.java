package io.raftkv.raft.jraft;

import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.Membership;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Which configuration is valid at which index, as far back as the log goes. The log thread updates it; the engine's
 * apply thread and status calls read it. The engine's own reports of committed configurations are incomplete: they
 * never contain nonvoters, and a change without a joint stage is not reported at all.
 */
final class ConfigurationHistory {
    private final ConcurrentSkipListMap<Long, GroupConfiguration> byIndex = new ConcurrentSkipListMap<>();

    /** @param initial valid before the first entry */
    ConfigurationHistory(Membership initial) {
        byIndex.put(0L, GroupConfiguration.stable(initial));
    }

    void add(long index, GroupConfiguration configuration) {
        byIndex.put(index, configuration);
    }

    /** Members in force once the entry at {@code index} counts. */
    Membership membershipAt(long index) {
        return byIndex.floorEntry(Math.max(0, index)).getValue().membership();
    }

    /** Index of the configuration in force at {@code index}; 0 for the initial one. */
    long activeIndexAt(long index) {
        return byIndex.floorKey(Math.max(0, index));
    }

    /** The log dropped every entry above {@code lastIndexKept}. */
    void truncateSuffix(long lastIndexKept) {
        byIndex.tailMap(lastIndexKept, false).clear();
    }

    /** The log dropped entries below {@code firstIndexKept}; what is in force there is still known. */
    void truncatePrefix(long firstIndexKept) {
        Map.Entry<Long, GroupConfiguration> active = byIndex.floorEntry(firstIndexKept);
        if (active != null && active.getKey() > 0) {
            byIndex.put(0L, active.getValue());
            byIndex.subMap(0L, false, active.getKey(), false).clear();
        }
    }
}
