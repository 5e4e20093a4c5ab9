package io.raftkv.api.history;

/** How the figures of two times, one after the other, become that of both. */
public enum MetricKind {
    /** Their sum. */
    COUNT,
    /** The higher one, because percentiles have no average. 0 means that there was nothing to measure. */
    TIME,
    /** The later one. */
    STATE;

    public long merge(long earlier, long later) {
        return switch (this) {
            case COUNT -> earlier + later;
            case TIME -> Math.max(earlier, later);
            case STATE -> later;
        };
    }
}
