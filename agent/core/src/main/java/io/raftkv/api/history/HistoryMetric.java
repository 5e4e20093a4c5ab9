package io.raftkv.api.history;

import java.util.Locale;

/** The figures of a {@link HistorySample}. Their names are promised; new ones may follow. */
public enum HistoryMetric {
    /** For how many seconds of the minute or hour the agent ran. */
    SECONDS(MetricKind.COUNT),
    /** Keys that this node read for clients. */
    GETS(MetricKind.COUNT),
    /** Keys that clients wrote, those of batches included. Only the leader counts them, so the nodes add up. */
    PUTS(MetricKind.COUNT),
    /** Like {@link #PUTS}. Keys that expire are not counted. */
    DELETES(MetricKind.COUNT),
    LISTS(MetricKind.COUNT),
    /** Requests for keys that had no effect because the cluster could not serve: no leader, no room, overload. */
    REFUSALS(MetricKind.COUNT),
    /** Requests for keys that failed otherwise, or whose outcome is unknown. */
    ERRORS(MetricKind.COUNT),
    /** Requests that were answered with 401 or 403. */
    DENIALS(MetricKind.COUNT),
    /** Gets that the cache answered. */
    CACHE_HITS(MetricKind.COUNT),
    /** How often this node learnt of a new leader. Each node counts the same change. */
    LEADER_CHANGES(MetricKind.COUNT),
    STARTS(MetricKind.COUNT),
    SNAPSHOTS(MetricKind.COUNT),
    PUT_P99_MICROS(MetricKind.TIME),
    GET_P99_MICROS(MetricKind.TIME),
    /** Of forcing the log to this node's disk. */
    FORCE_P99_MICROS(MetricKind.TIME),
    /** From a proposal to its result, on the leader. */
    COMMIT_P99_MICROS(MetricKind.TIME),
    /** From the leader to its slowest member and back. */
    ROUND_TRIP_MICROS(MetricKind.TIME),
    /** Entries that are committed and not yet applied here; on the leader, those that its slowest member lacks. */
    LAG(MetricKind.STATE),
    KEYS(MetricKind.STATE),
    /** Of keys and values. */
    DATA_BYTES(MetricKind.STATE),
    LOG_BYTES(MetricKind.STATE),
    /** Of the file system of the data directory. */
    FREE_BYTES(MetricKind.STATE),
    /** The size of that file system. */
    DISK_BYTES(MetricKind.STATE),
    /** What the last collections have left on the heap. */
    HEAP_BYTES(MetricKind.STATE),
    HEAP_MAX_BYTES(MetricKind.STATE),
    /** Of the agent's process; 100 is one processor. */
    CPU_PERCENT(MetricKind.STATE),
    /** The machine's load average for each processor; 100 is one task for each. */
    LOAD_PERCENT(MetricKind.STATE),
    /** {@link #ROLE_FOLLOWER}, {@link #ROLE_LEADER}, or 0 if it knows no leader. */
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
