package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.backup.ArchiveTimes;
import io.raftkv.backup.TimeCoverage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the chains that cannot be restored by time because a clock was wrong. {@link TimeCoverage} checks a chain's own
 * clock readings. This class also compares them with the clock of the machine that stored each backup, and with the
 * other backups of the same log. The current time is not used, so a fault is still found after the wrong time has
 * passed.
 */
public final class ClockFaults {
    /** The longest time from a backup's start to its last entry, which allows for slow snapshots on several nodes. */
    private static final Duration PREPARATION_MAX = Duration.ofMinutes(30);

    private static final Comparator<CatalogEntry> LOG_ORDER = Comparator.comparingLong(CatalogEntry::epoch)
            .thenComparingLong(entry -> entry.last().index());

    private final Map<String, String> faultsById = new HashMap<>();

    private ClockFaults() {}

    /** Examines the backups of one history. */
    public static ClockFaults of(Collection<CatalogEntry> entries) {
        ClockFaults faults = new ClockFaults();
        entries.forEach(entry -> disagreement(entry).ifPresent(fault -> faults.faultsById.put(entry.id(), fault)));
        entries.stream()
                .sorted(LOG_ORDER)
                .collect(Collectors.groupingBy(entry -> List.of(entry.clusterId(), entry.epoch())))
                .values()
                .forEach(faults::findSetbacks);
        return faults;
    }

    /** Returns the reason why the chain's last archive cannot be restored by time, if any. */
    public Optional<String> in(BackupChain chain) {
        return chain.archives().stream()
                .map(entry -> faultsById.get(entry.id()))
                .filter(Objects::nonNull)
                .findFirst()
                .or(() -> chain.period().fault());
    }

    /** Returns the number of archives at the chain's start that can be restored by time. */
    int trustedLength(BackupChain chain) {
        int trusted = chain.archives().size();
        while (trusted > 0
                && in(new BackupChain(chain.archives().subList(0, trusted))).isPresent()) {
            trusted--;
        }
        return trusted;
    }

    /** Returns the fault that explains why none of the chains covers the time, if there is such a fault. */
    Optional<String> at(Instant time, List<BackupChain> chains) {
        Comparator<CatalogEntry> order = LOG_ORDER.thenComparing(CatalogEntry::backupId);
        Optional<String> cause = Optional.empty();
        for (BackupChain chain : chains.stream()
                .sorted(Comparator.comparing(BackupChain::end, order))
                .toList()) {
            Optional<String> fault = in(chain);
            TimeCoverage period = chain.period();
            if (fault.isEmpty() && period.fromMillis() > time.toEpochMilli()) {
                return cause.or(() -> Optional.of(period)
                        .filter(TimeCoverage::hasFutureSnapshot)
                        .map(TimeCoverage::describeFutureSnapshot));
            }
            cause = fault;
        }
        return cause;
    }

    /**
     * Returns whether the chain has a fault, but the leader, the node and the backup job agreed on the time at its end.
     */
    static boolean hasRecovered(BackupChain chain) {
        ArchiveTimes end = chain.end().times();
        return end != null
                && end.createdMillis() != null
                && end.latestStampMillis() != null
                && !TimeCoverage.isAhead(end.latestStampMillis(), end.createdMillis())
                && !TimeCoverage.isAhead(chain.end().createdMillis(), end.latestStampMillis())
                && disagreement(chain.end()).isEmpty()
                && of(chain.archives()).in(chain).isPresent();
    }

    /** Compares the cluster's clocks with the clock of the machine that stored the backup. */
    private static Optional<String> disagreement(CatalogEntry entry) {
        ArchiveTimes times = entry.effectiveTimes();
        long nodeMillis = Objects.requireNonNullElse(times.createdMillis(), entry.createdMillis());
        boolean nodeDisagrees = TimeCoverage.isAhead(entry.createdMillis(), nodeMillis)
                || times.currentAtMillis() != null && TimeCoverage.isAhead(nodeMillis, storedByMillis(entry));
        return nodeDisagrees || TimeCoverage.isAhead(endMillis(entry), storedByMillis(entry))
                ? Optional.of(entry.id() + " was taken at " + Instant.ofEpochMilli(entry.createdMillis())
                        + ", but the cluster dated it "
                        + Instant.ofEpochMilli(nodeDisagrees ? nodeMillis : endMillis(entry)))
                : Optional.empty();
    }

    private static long endMillis(CatalogEntry entry) {
        return entry.parent() == null
                ? new BackupChain(List.of(entry)).period().toMillis()
                : entry.effectiveTimes().endMillis();
    }

    /** Returns a time at which all of the archive's entries existed, by the clock of the machine that stored it. */
    private static long storedByMillis(CatalogEntry entry) {
        long latest = entry.createdMillis() + PREPARATION_MAX.toMillis();
        return entry.verification() == null
                ? latest
                : Math.max(
                        entry.createdMillis(),
                        Math.min(latest, entry.verification().atMillis()));
    }

    /**
     * Finds backups that reach beyond the time at which a later backup was taken, as happens if the node and the backup
     * job share a wrong clock. Either backup can have the wrong time, so neither is trusted.
     *
     * @param log one log's backups in log order
     */
    private void findSetbacks(List<CatalogEntry> log) {
        NavigableMap<Long, List<CatalogEntry>> earlierByEnd = new TreeMap<>();
        for (CatalogEntry later : log) {
            Long nodeMillis = later.effectiveTimes().createdMillis();
            long takenMillis = nodeMillis == null ? storedByMillis(later) : Math.max(nodeMillis, later.createdMillis());
            earlierByEnd.tailMap(takenMillis + TimeCoverage.CLOCK_TOLERANCE.toMillis(), false).values().stream()
                    .flatMap(List::stream)
                    // The highest timestamp decreases only across a fork, where the log order proves nothing.
                    .filter(earlier -> earlier.last().index() < later.last().index()
                            && earlier.lastStampMillis() <= later.lastStampMillis())
                    .forEach(earlier -> {
                        String fault = faultsById.computeIfAbsent(
                                earlier.id(), id -> id + " is dated after " + later.id() + ", which has later writes");
                        faultsById.putIfAbsent(later.id(), fault);
                    });
            if (disagreement(later).isEmpty()) {
                earlierByEnd
                        .computeIfAbsent(endMillis(later), unused -> new ArrayList<>())
                        .add(later);
            }
        }
    }
}
