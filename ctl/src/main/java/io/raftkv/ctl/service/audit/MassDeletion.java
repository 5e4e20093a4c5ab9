package io.raftkv.ctl.service.audit;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** A burst of deletions by one client, according to the nodes' audit logs. */
public record MassDeletion(String principal, String address, AuditSummary totals) {
    /** The number of keys from which a deletion is reported regardless of the cluster's size. */
    public static final int LARGE_KEYS_MIN = 100;

    /**
     * Returns the deletions, oldest first. Consecutive entries are joined, because an agent splits a long burst.
     *
     * @param clockAhead returns a node's clock offset
     */
    public static List<MassDeletion> of(List<AuditEntry> entries, Function<String, Duration> clockAhead) {
        List<MassDeletion> parts = entries.stream()
                .flatMap(entry -> AuditSummary.of(entry)
                        .filter(totals -> totals.deletedKeys() > 0)
                        .map(totals -> new MassDeletion(
                                entry.principal(),
                                entry.clientAddress(),
                                totals.withoutClockOffset(clockAhead.apply(entry.node()))))
                        .stream())
                .sorted(Comparator.comparing(part -> part.totals.first()))
                .toList();
        List<MassDeletion> joined = new ArrayList<>();
        Map<String, Integer> lastIndexes = new HashMap<>();
        for (MassDeletion part : parts) {
            Integer index = lastIndexes.get(part.client());
            if (index != null && part.continues(joined.get(index))) {
                joined.set(
                        index,
                        new MassDeletion(
                                part.principal,
                                part.address,
                                joined.get(index).totals.plus(part.totals)));
            } else {
                lastIndexes.put(part.client(), joined.size());
                joined.add(part);
            }
        }
        return joined;
    }

    private boolean continues(MassDeletion earlier) {
        return Duration.between(earlier.totals.last(), totals.first()).abs().compareTo(AuditSummary.BURST_PAUSE_MAX)
                <= 0;
    }

    public Duration length() {
        return Duration.between(totals.first(), totals.last());
    }

    public String client() {
        return principal + " at " + address;
    }

    public String describe() {
        return String.format(Locale.ROOT, "%s deleted %,d keys", client(), totals.deletedKeys());
    }
}
