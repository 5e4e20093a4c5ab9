package io.raftkv.http.recording;

import static io.raftkv.http.recording.PendingAuditSummary.hasElapsed;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Combines the requests that a client repeats every few seconds into one audit entry per hour. The first request of a
 * series is not aggregated, so the caller is recorded before it receives any data. Thread-safe.
 */
final class RepeatedRequestAggregator {
    private static final int SERIES_MAX = 1000;
    private static final Duration PAUSE_MAX = Duration.ofMinutes(2);
    private static final Duration PERIOD = Duration.ofHours(1);

    private record Series(AuditedClient client, String action) {}

    private final Map<Series, Instant> lastRequests = new HashMap<>();
    private final Map<Series, PendingAuditSummary> pending = new HashMap<>();

    /** Counts a request, or returns false if the request needs its own entry. */
    synchronized boolean tryAdd(AuditEntry request, Instant now) {
        Series series = new Series(new AuditedClient(request.principal(), request.clientAddress()), request.action());
        boolean repeated = lastRequests.containsKey(series);
        if (repeated || lastRequests.size() < SERIES_MAX) {
            lastRequests.put(series, now);
        }
        if (repeated) {
            pending.put(
                    series,
                    PendingAuditSummary.add(pending.get(series), new AuditSummary(now, now, 1, 0, 0), () -> request));
        }
        return repeated;
    }

    /**
     * Removes and returns the entries that are due.
     *
     * @param all whether to include periods that have not ended
     */
    synchronized List<AuditEntry> drain(Instant now, boolean all) {
        lastRequests.values().removeIf(last -> hasElapsed(PAUSE_MAX, last, now));
        List<AuditEntry> entries = new ArrayList<>();
        for (Series series : List.copyOf(pending.keySet())) {
            if (all
                    || !lastRequests.containsKey(series)
                    || hasElapsed(PERIOD, pending.get(series).totals().first(), now)) {
                entries.add(pending.remove(series).toEntry(now));
            }
        }
        return entries;
    }
}
