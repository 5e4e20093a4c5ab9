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

/**
 * A burst of deletions or of overwrites by one client, according to the nodes' audit logs.
 *
 * @param isPruning whether {@code kv import --prune} deleted the keys, which is reported whatever their number
 */
public record MassChange(String principal, String address, AuditSummary totals, boolean isPruning) {
    /** The number of keys from which a burst is reported regardless of the cluster's size. */
    public static final int LARGE_KEYS_MIN = 100;

    private static final Duration STEADY_AFTER = Duration.ofMinutes(30);

    /**
     * Returns the bursts, oldest first. Consecutive entries are joined, because an agent splits a long burst.
     *
     * @param clockAhead returns a node's clock offset
     */
    public static List<MassChange> of(List<AuditEntry> entries, Function<String, Duration> clockAhead) {
        List<MassChange> parts = entries.stream()
                .flatMap(entry -> AuditSummary.of(entry)
                        .filter(totals -> totals.changes() > 0)
                        .map(totals -> new MassChange(
                                entry.principal(),
                                entry.clientAddress(),
                                totals.withoutClockOffset(clockAhead.apply(entry.node())),
                                totals.deletedKeys() > 0 && AuditSummary.SYNC_OPERATION.equals(entry.operation())))
                        .stream())
                .sorted(Comparator.comparing(part -> part.totals.first()))
                .toList();
        List<MassChange> joined = new ArrayList<>();
        Map<String, Integer> lastIndexes = new HashMap<>();
        for (MassChange part : parts) {
            Integer index = lastIndexes.get(part.gist());
            if (index != null && part.continues(joined.get(index))) {
                joined.set(
                        index,
                        new MassChange(
                                part.principal,
                                part.address,
                                joined.get(index).totals.plus(part.totals),
                                part.isPruning));
            } else {
                lastIndexes.put(part.gist(), joined.size());
                joined.add(part);
            }
        }
        return joined;
    }

    private boolean continues(MassChange earlier) {
        return Duration.between(earlier.totals.last(), totals.first()).abs().compareTo(AuditSummary.BURST_PAUSE_MAX)
                <= 0;
    }

    public Duration length() {
        return Duration.between(totals.first(), totals.last());
    }

    public String client() {
        return principal + " at " + address;
    }

    public boolean isDeletion() {
        return totals.deletedKeys() > 0;
    }

    /** Returns whether the changes continued for so long that they are the client's normal workload. */
    public boolean isSteady() {
        return length().compareTo(STEADY_AFTER) >= 0;
    }

    /** Returns a description that all of a client's bursts of this kind share. */
    public String gist() {
        return client() + (isDeletion() ? " deleted many keys" : " overwrote many values") + describeCommand();
    }

    /** Overwrites are described as values, because the agents do not track how many distinct keys they affect. */
    public String describe() {
        long count = totals.changes();
        String change = String.format(Locale.ROOT, isDeletion() ? " deleted %,d key" : " overwrote %,d value", count);
        return client() + change + (count == 1 ? "" : "s") + describeCommand();
    }

    private String describeCommand() {
        return isPruning ? " with kv import --prune" : "";
    }
}
