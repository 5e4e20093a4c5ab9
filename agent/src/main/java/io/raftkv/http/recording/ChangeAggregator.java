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
import java.util.function.Supplier;

/**
 * Combines each client's changes of one kind into one audit entry per burst. A client that changes keys continuously gets one
 * entry per hour, so that it cannot push other entries out of the log. Thread-safe, and performs no I/O.
 */
final class ChangeAggregator {
    static final int CLIENTS_MAX = 1000;
    /** Smaller bursts are ordinary traffic and are not recorded. */
    private static final int BURST_KEYS_MIN = 10;

    private static final Duration PERIOD = Duration.ofHours(1);
    private static final int BURSTS_PER_PERIOD = 5;
    /** A burst that is this many times larger than the client's recent bursts always gets its own entry. */
    private static final int SPIKE_FACTOR = 3;

    private static final AuditedClient OTHERS = new AuditedClient("(other clients)", "(various)");

    private final Map<AuditedClient, ClientChanges> clients = new HashMap<>();

    private final boolean recordsEveryBurst;

    /** @param recordsEveryBurst whether each burst gets its own entry, however small or frequent the bursts are */
    ChangeAggregator(boolean recordsEveryBurst) {
        this.recordsEveryBurst = recordsEveryBurst;
    }

    /** @param request called only for the first request of a burst */
    synchronized void add(AuditedClient client, AuditSummary change, Supplier<AuditEntry> request) {
        boolean tracked = clients.size() < CLIENTS_MAX || clients.containsKey(client);
        ClientChanges changes =
                clients.computeIfAbsent(tracked ? client : OTHERS, unseen -> new ClientChanges(change.last()));
        changes.burst =
                PendingAuditSummary.add(changes.burst, change, tracked ? request : () -> withoutCaller(request.get()));
    }

    private static AuditEntry withoutCaller(AuditEntry entry) {
        return new AuditEntry(
                entry.v(),
                entry.time(),
                entry.node(),
                entry.requestId(),
                OTHERS.principal(),
                null,
                OTHERS.address(),
                null,
                null,
                null,
                entry.action(),
                null,
                null,
                null,
                entry.status(),
                null,
                0,
                null);
    }

    /**
     * Removes and returns the entries that are due. Must be called about once per second.
     *
     * @param all whether to include bursts and periods that have not ended
     */
    synchronized List<AuditEntry> drain(Instant now, boolean all) {
        List<AuditEntry> entries = new ArrayList<>();
        for (ClientChanges changes : clients.values()) {
            changes.drainBurst(now, all, entries);
            changes.drainPeriod(now, all, entries);
        }
        clients.values().removeIf(changes -> changes.burst == null && changes.bursts == 0);
        return entries;
    }

    private final class ClientChanges {
        private PendingAuditSummary burst;
        /** The bursts that exceeded this period's limit. */
        private PendingAuditSummary deferred;

        private Instant periodStart;
        private Instant previousBurstEnd = Instant.EPOCH;
        private int bursts;
        private long largestBurstKeys;
        private long previousBurstKeys;

        ClientChanges(Instant periodStart) {
            this.periodStart = periodStart;
        }

        void drainBurst(Instant now, boolean all, List<AuditEntry> entries) {
            if (burst == null) {
                return;
            }
            AuditSummary totals = burst.totals();
            boolean ended = hasElapsed(AuditSummary.BURST_PAUSE_MAX, totals.last(), now)
                    || hasElapsed(AuditSummary.BURST_LENGTH_MAX, totals.first(), now);
            boolean continuesPrevious = !hasElapsed(AuditSummary.BURST_PAUSE_MAX, previousBurstEnd, totals.first());
            if ((ended || all) && (recordsEveryBurst || totals.changes() >= BURST_KEYS_MIN || continuesPrevious)) {
                bursts++;
                if (recordsEveryBurst
                        || bursts <= BURSTS_PER_PERIOD
                        || totals.changes() >= SPIKE_FACTOR * largestBurstKeys) {
                    entries.add(burst.toEntry(now));
                } else {
                    deferred = PendingAuditSummary.add(deferred, totals, burst::firstRequest);
                }
                largestBurstKeys = Math.max(largestBurstKeys, totals.changes());
                previousBurstKeys = totals.changes();
                previousBurstEnd = totals.last();
                burst = null;
            } else if (ended) {
                burst = null;
            }
        }

        void drainPeriod(Instant now, boolean all, List<AuditEntry> entries) {
            boolean ended = hasElapsed(PERIOD, periodStart, now);
            if (deferred != null && (ended || all)) {
                entries.add(deferred.toEntry(now));
                deferred = null;
            }
            if (ended) {
                // A client that is still changing keys continuously starts the next period at its limit.
                bursts = bursts > 2 * BURSTS_PER_PERIOD ? BURSTS_PER_PERIOD : 0;
                largestBurstKeys = previousBurstKeys;
                periodStart = now;
            }
        }
    }
}
