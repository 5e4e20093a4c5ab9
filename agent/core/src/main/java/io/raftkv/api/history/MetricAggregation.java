package io.raftkv.api.history;

/** Defines how a metric's values for two consecutive intervals are merged. */
public enum MetricAggregation {
    /** Adds the values. */
    COUNT,
    /** Keeps the higher value, because percentiles cannot be averaged. 0 means that nothing was measured. */
    TIME,
    /** Keeps the later value. */
    STATE;

    public long merge(long earlier, long later) {
        return switch (this) {
            case COUNT -> earlier + later;
            case TIME -> Math.max(earlier, later);
            case STATE -> later;
        };
    }
}
