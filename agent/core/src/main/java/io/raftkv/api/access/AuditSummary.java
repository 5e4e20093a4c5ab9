package io.raftkv.api.access;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The totals of an audit entry that represents many requests from one client. The totals are stored in the entry's
 * {@code target}, which every version of the CLI displays.
 *
 * @param first the arrival time of the first request
 * @param last the time of the last response
 * @param deletedKeys the number of deleted keys, if the entry summarizes deletions
 * @param overwrites the number of writes to existing keys, if the entry summarizes overwrites
 */
public record AuditSummary(Instant first, Instant last, long requests, long deletedKeys, long overwrites) {
    /** The operation with which {@code kv import --prune} labels its writes, so that all of its deletions are audited. */
    public static final String SYNC_OPERATION = "kv-sync";

    /** The longest pause between two changes that belong to the same burst. */
    public static final Duration BURST_PAUSE_MAX = Duration.ofSeconds(5);

    /** Longer bursts are split, which limits what a crash can lose. */
    public static final Duration BURST_LENGTH_MAX = Duration.ofMinutes(1);

    /** Returns the entry's totals, or empty if the entry represents a single request. */
    public static Optional<AuditSummary> of(AuditEntry entry) {
        Map<String, String> target = entry.target();
        if (target == null || !target.containsKey("requests")) {
            return Optional.empty();
        }
        try {
            return Optional.of(new AuditSummary(
                    Instant.parse(target.getOrDefault("first", "")),
                    Instant.parse(target.getOrDefault("last", "")),
                    Long.parseLong(target.get("requests")),
                    Long.parseLong(target.getOrDefault("deleted_keys", "0")),
                    Long.parseLong(target.getOrDefault("overwrites", "0"))));
        } catch (DateTimeParseException | NumberFormatException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the number of deletions and overwrites, which is 0 for the requests of a continuous backup. */
    public long changes() {
        return deletedKeys + overwrites;
    }

    /** Returns whether the totals are short enough to be those of a single burst. */
    public boolean isBurst() {
        return Duration.between(first, last).compareTo(BURST_LENGTH_MAX.plus(BURST_PAUSE_MAX)) <= 0;
    }

    public AuditSummary plus(AuditSummary other) {
        return new AuditSummary(
                first.isBefore(other.first) ? first : other.first,
                last.isAfter(other.last) ? last : other.last,
                requests + other.requests,
                deletedKeys + other.deletedKeys,
                overwrites + other.overwrites);
    }

    /** Converts the times from the clock of a node that is ahead by the given offset. */
    public AuditSummary withoutClockOffset(Duration ahead) {
        return new AuditSummary(first.minus(ahead), last.minus(ahead), requests, deletedKeys, overwrites);
    }

    /**
     * Returns an entry with these totals.
     *
     * @param request the first request, which supplies the caller and the route
     * @param written the entry's time, which keeps the log in chronological order
     */
    public AuditEntry toEntry(AuditEntry request, Instant written) {
        Map<String, String> target = new TreeMap<>(
                Map.of("first", format(first), "last", format(last), "requests", Long.toString(requests)));
        if (deletedKeys > 0) {
            target.put("deleted_keys", Long.toString(deletedKeys));
        }
        if (overwrites > 0) {
            target.put("overwrites", Long.toString(overwrites));
        }
        return new AuditEntry(
                request.v(),
                format(written),
                request.node(),
                request.requestId(),
                request.principal(),
                request.operator(),
                request.address(),
                request.forwardedBy(),
                request.forwardedFor(),
                request.forwarded(),
                request.action(),
                target,
                null,
                request.operation(),
                request.status(),
                null,
                (double) Duration.between(first, last).toMillis(),
                null);
    }

    private static String format(Instant time) {
        return time.truncatedTo(ChronoUnit.MILLIS).toString();
    }
}
