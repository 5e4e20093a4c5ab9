package io.raftkv.it.clients;

import java.util.Map;
import java.util.TreeMap;

/** Counts by name, for a report. Safe for any thread. */
public final class NamedCounters {
    private final Map<String, Integer> counts = new TreeMap<>();

    public synchronized void count(String name) {
        counts.merge(name, 1, Integer::sum);
    }

    @Override
    public synchronized String toString() {
        return counts.toString();
    }
}
