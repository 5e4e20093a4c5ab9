package io.raftkv.api.history;

import java.util.Locale;

/** The metrics in a {@link HistorySample}. Their names are a stable interface; new metrics may be added. */
public enum HistoryMetric {
    /** The number of seconds that the agent ran during the interval. */
    SECONDS(MetricKind.COUNT),
    /** Keys that this node read for clients. */
    GETS(MetricKind.COUNT),
    /**
     * Keys that clients wrote, including in batches. Only the leader counts them, so they can be summed across nodes.
     */
    PUTS(MetricKind.COUNT),
    /** Like {@link #PUTS}. Keys that expire are not counted. */
    DELETES(MetricKind.COUNT),
    LISTS(MetricKind.COUNT),
    /** Key requests that were rejected without effect because there was no leader, no disk space or too much load. */
    REFUSALS(MetricKind.COUNT),
    /** Key requests that failed for another reason, or whose outcome is unknown. */
    ERRORS(MetricKind.COUNT),
    /** Requests that were rejected with 401 or 403. */
    DENIALS(MetricKind.COUNT),
    /** Gets that were served from the cache. */
    CACHE_HITS(MetricKind.COUNT),
    /** Leader changes that this node observed. Every node counts the same change. */
    LEADER_CHANGES(MetricKind.COUNT),
    STARTS(MetricKind.COUNT),
    SNAPSHOTS(MetricKind.COUNT),
    PUT_P99_MICROS(MetricKind.TIME),
    GET_P99_MICROS(MetricKind.TIME),
    /** The WAL fsync latency on this node. */
    FORCE_P99_MICROS(MetricKind.TIME),
    /** The latency from a proposal to its result, on the leader. */
    COMMIT_P99_MICROS(MetricKind.TIME),
    /** The round-trip time from the leader to its slowest member. */
    ROUND_TRIP_MICROS(MetricKind.TIME),
    /** Entries that are committed but not yet applied locally; on the leader, entries that its slowest member lacks. */
    LAG(MetricKind.STATE),
    KEYS(MetricKind.STATE),
    /** The total size of keys and values. */
    DATA_BYTES(MetricKind.STATE),
    LOG_BYTES(MetricKind.STATE),
    /** The free space on the data directory's file system. */
    FREE_BYTES(MetricKind.STATE),
    /** The size of the data directory's file system. */
    DISK_BYTES(MetricKind.STATE),
    /** The heap in use after the latest garbage collections. */
    HEAP_BYTES(MetricKind.STATE),
    HEAP_MAX_BYTES(MetricKind.STATE),
    /** The agent's CPU usage; 100 is one CPU. */
    CPU_PERCENT(MetricKind.STATE),
    /** The host's load average per CPU; 100 is one task per CPU. */
    LOAD_PERCENT(MetricKind.STATE),
    /** {@link #ROLE_FOLLOWER}, {@link #ROLE_LEADER}, or 0 if no leader is known. */
    ROLE(MetricKind.STATE),
    TERM(MetricKind.STATE);

    public static final long ROLE_FOLLOWER = 1;
    public static final long ROLE_LEADER = 2;

    private final MetricKind kind;

    HistoryMetric(MetricKind kind) {
        this.kind = kind;
    }

    public MetricKind kind() {
        return kind;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
