package io.raftkv.api.history;

import java.util.Locale;

/** The metrics in a {@link HistorySample}. Their names are a stable interface; new metrics may be added. */
public enum HistoryMetric {
    /** The number of seconds that the agent ran during the interval. */
    SECONDS(MetricAggregation.COUNT),
    /** Keys that this node read for clients. */
    GETS(MetricAggregation.COUNT),
    /**
     * Keys that clients wrote, including in batches. Only the leader counts them, so they can be summed across nodes.
     */
    PUTS(MetricAggregation.COUNT),
    /** Like {@link #PUTS}. Keys that expire are not counted. */
    DELETES(MetricAggregation.COUNT),
    LISTS(MetricAggregation.COUNT),
    /** Key requests that were rejected without effect because there was no leader, no disk space or too much load. */
    REFUSALS(MetricAggregation.COUNT),
    /** Key requests that failed for another reason, or whose outcome is unknown. */
    ERRORS(MetricAggregation.COUNT),
    /** Requests that were rejected with 401 or 403. */
    DENIALS(MetricAggregation.COUNT),
    /** Gets that were served from the cache. */
    CACHE_HITS(MetricAggregation.COUNT),
    /** Leader changes that this node observed. Every node counts the same change. */
    LEADER_CHANGES(MetricAggregation.COUNT),
    STARTS(MetricAggregation.COUNT),
    SNAPSHOTS(MetricAggregation.COUNT),
    PUT_P99_MICROS(MetricAggregation.TIME),
    GET_P99_MICROS(MetricAggregation.TIME),
    /** The WAL fsync latency on this node. */
    FORCE_P99_MICROS(MetricAggregation.TIME),
    /** The latency from a proposal to its result, on the leader. */
    COMMIT_P99_MICROS(MetricAggregation.TIME),
    /** The round-trip time from the leader to its slowest member. */
    ROUND_TRIP_MICROS(MetricAggregation.TIME),
    /** Entries that are committed but not yet applied locally; on the leader, entries that its slowest member lacks. */
    LAG(MetricAggregation.STATE),
    KEYS(MetricAggregation.STATE),
    /** The total size of keys and values. */
    DATA_BYTES(MetricAggregation.STATE),
    LOG_BYTES(MetricAggregation.STATE),
    /** The free space on the data directory's file system. */
    FREE_BYTES(MetricAggregation.STATE),
    /** The size of the data directory's file system. */
    DISK_BYTES(MetricAggregation.STATE),
    /** The heap in use after the latest garbage collections. */
    HEAP_BYTES(MetricAggregation.STATE),
    HEAP_MAX_BYTES(MetricAggregation.STATE),
    /** The agent's CPU usage; 100 is one CPU. */
    CPU_PERCENT(MetricAggregation.STATE),
    /** The host's load average per CPU; 100 is one task per CPU. */
    LOAD_PERCENT(MetricAggregation.STATE),
    /** {@link #ROLE_FOLLOWER}, {@link #ROLE_LEADER}, or 0 if no leader is known. */
    ROLE(MetricAggregation.STATE),
    TERM(MetricAggregation.STATE);

    public static final long ROLE_FOLLOWER = 1;
    public static final long ROLE_LEADER = 2;

    private final MetricAggregation kind;

    HistoryMetric(MetricAggregation kind) {
        this.kind = kind;
    }

    public MetricAggregation kind() {
        return kind;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
