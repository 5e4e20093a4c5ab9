package io.raftkv.ctl.feature.timeline;

import static io.raftkv.ctl.feature.timeline.TimelineEntry.pluralize;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.service.audit.MassChange;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Detects client failures and mass changes in the nodes' combined per-minute or hourly counters. */
final class TrafficAnalyzer {
    /** A failure rate below one in this many requests does not count as an outage. */
    private static final int OUTAGE_ONE_IN = 100;

    private static final int OUTAGE_REQUESTS_MIN = 10;
    private static final int BASELINE_FACTOR = 3;
    private static final int OCCASIONAL_BURSTS_MAX = 3;

    /** The lower threshold for a mass deletion that removes at least half of all keys. */
    private static final int HALF_KEYS_MIN = 10;

    /** The minimum number of intervals needed to compute a baseline. */
    private static final int BASELINE_SLOTS_MIN = 10;

    private static final Duration MAX_GAP = Duration.ofMinutes(2);

    private final HistoryResolution historyResolution;
    private final TimeRange timeRange;
    private final NavigableMap<Instant, Slot> slots = new TreeMap<>();

    /** The cluster-wide counters for one minute or hour. */
    private static final class Slot {
        private final Instant time;
        private long refusals;
        private long errors;
        private long served;
        private long deletes;
        private long puts;
        private long term = -1;

        /**
         * The leader's key count at the end of the interval, or -1 if there was no leader. Followers are ignored
         * because they may be catching up.
         */
        private long keys = -1;

        private long keysBefore = -1;

        Slot(Instant time) {
            this.time = time;
        }

        void add(HistorySample sample) {
            refusals += sample.get(HistoryMetric.REFUSALS);
            errors += sample.get(HistoryMetric.ERRORS);
            puts += sample.get(HistoryMetric.PUTS);
            deletes += sample.get(HistoryMetric.DELETES);
            served += sample.get(HistoryMetric.GETS)
                    + sample.get(HistoryMetric.PUTS)
                    + sample.get(HistoryMetric.DELETES)
                    + sample.get(HistoryMetric.LISTS);
            if (sample.get(HistoryMetric.ROLE) == HistoryMetric.ROLE_LEADER && sample.get(HistoryMetric.TERM) > term) {
                term = sample.get(HistoryMetric.TERM);
                keys = sample.get(HistoryMetric.KEYS);
            }
        }

        long failed() {
            return refusals + errors;
        }

        long keyDrop() {
            return keys < 0 ? 0 : Math.max(0, keysBefore - keys);
        }
    }

    /**
     * @param histories the node histories at the given resolution; samples outside the range contribute to the baseline
     */
    TrafficAnalyzer(List<NodeHistory> histories, HistoryResolution historyResolution, TimeRange timeRange) {
        this.historyResolution = historyResolution;
        this.timeRange = timeRange;
        for (NodeHistory history : histories) {
            for (HistorySample sample : history.samples()) {
                Instant middle = sample.time()
                        .minus(history.clockAhead())
                        .plus(historyResolution.length().dividedBy(2));
                slots.computeIfAbsent(historyResolution.startOf(middle), Slot::new)
                        .add(sample);
            }
        }
        long keys = -1;
        for (Slot slot : slots.values()) {
            slot.keysBefore = keys;
            keys = slot.keys < 0 ? keys : slot.keys;
        }
    }

    /**
     * Returns entries for failed client requests.
     *
     * @param grouped whether to merge failures below the outage threshold into one entry for the whole range
     */
    List<TimelineEntry> failures(boolean grouped) {
        List<TimelineEntry> entries = new ArrayList<>();
        NavigableMap<Instant, Slot> scattered = new TreeMap<>();
        slotsInRange().stream().filter(slot -> slot.failed() > 0).forEach(slot -> scattered.put(slot.time, slot));
        for (List<Slot> run :
                runs(slot -> slot.failed() > 0 && (!grouped || slot.failed() * OUTAGE_ONE_IN >= slot.served))) {
            long failed = sum(run, Slot::failed);
            long served = sum(run, slot -> slot.served);
            if (!grouped || failed >= OUTAGE_REQUESTS_MIN || (failed > 1 && failed >= served)) {
                run.forEach(slot -> scattered.remove(slot.time));
                long percent = 100 * failed / (failed + served);
                entries.add(
                        entry(run, TimelineCategory.CLIENTS, TimelineSeverity.FAILURE, "client requests failed", failed)
                                .withText("clients: " + failures(run) + " (" + (percent == 0 ? "under 1" : percent)
                                        + "% of the counted requests)"));
            }
        }
        if (!scattered.isEmpty()) {
            List<Slot> few = List.copyOf(scattered.values());
            entries.add(entry(
                            few,
                            TimelineCategory.CLIENTS,
                            TimelineSeverity.NOTICE,
                            "a few requests failed",
                            sum(few, Slot::failed))
                    .withText("clients: " + failures(few)
                            + (few.size() == 1
                                    ? ""
                                    : ", spread over " + pluralize(few.size(), historyResolution.toString()))));
        }
        return entries;
    }

    private static String failures(List<Slot> run) {
        long refusals = sum(run, slot -> slot.refusals);
        long errors = sum(run, slot -> slot.errors);
        if (refusals == 0) {
            return pluralize(errors, "request") + " failed";
        }
        return pluralize(refusals, "request") + " rejected" + (errors == 0 ? "" : ", " + number(errors) + " failed");
    }

    /**
     * Returns entries for mass deletions. The counters are used only for deletions that the audit logs do not explain.
     *
     * @param unread the nodes whose audit logs were not read completely
     * @param grouped whether to omit audited deletions that are within the cluster's usual rate
     */
    Set<TimelineEntry> deletions(List<MassChange> audited, List<String> unread, boolean grouped) {
        long baselineDeletes = baseline(slot -> slot.deletes);
        long baselineDrop = baseline(Slot::keyDrop);
        Set<TimelineEntry> entries = new LinkedHashSet<>();
        audited.stream()
                .filter(deletion -> !grouped || deletion.isPruning() || isUnusual(deletion, baselineDeletes))
                .map(TrafficAnalyzer::auditedEntry)
                .filter(entry -> entry.overlaps(timeRange))
                .forEach(entries::add);
        for (List<Slot> run :
                runs(slot -> isFarAbove(slot.deletes, baselineDeletes) || isFarAbove(slot.keyDrop(), baselineDrop))) {
            long deletes = sum(run, slot -> slot.deletes);
            long keyDrop = sum(run, Slot::keyDrop);
            long excess = Math.max(deletes - baselineDeletes * run.size(), keyDrop - baselineDrop * run.size());
            long before = run.get(0).keysBefore;
            long after = run.get(run.size() - 1).keys;
            if (excess < MassChange.LARGE_KEYS_MIN && (before <= 0 || 2 * keyDrop < before)) {
                continue;
            }
            List<MassChange> causes = during(run, audited);
            causes.forEach(deletion -> entries.add(auditedEntry(deletion)));
            long explained = causes.stream()
                    .mapToLong(deletion -> deletion.totals().deletedKeys())
                    .sum();
            if (explained > 0 && !isFarAbove(excess - explained, baselineDeletes)) {
                continue;
            }
            String text = 2 * deletes >= keyDrop
                    ? pluralize(deletes, "key") + " deleted (usually "
                            + (baselineDeletes == 0 ? "none" : number(baselineDeletes) + " per " + historyResolution)
                            + ")"
                    : pluralize(keyDrop, "key")
                            + " removed without a delete request, for example by expiry or a restore";
            entries.add(entry(
                            run,
                            TimelineCategory.DELETION,
                            TimelineSeverity.WARNING,
                            "many keys were removed",
                            Math.max(deletes, keyDrop))
                    .withText(text + (2 * deletes < keyDrop ? "" : describeAttribution(explained, unread)))
                    .append(
                            before < 0 || after < 0
                                    ? ""
                                    : "; the key count went from " + number(before) + " to " + number(after)));
        }
        return entries;
    }

    /**
     * Returns entries for mass overwrites.
     *
     * @param grouped whether to omit the bursts of clients that overwrite values regularly, within the cluster's usual rate
     */
    List<TimelineEntry> overwrites(List<MassChange> audited, boolean grouped) {
        long baselinePuts = baseline(slot -> slot.puts);
        Map<String, Long> burstsByClient =
                audited.stream().collect(Collectors.groupingBy(MassChange::client, Collectors.counting()));
        return audited.stream()
                .filter(burst -> !grouped
                        || isUnusual(burst, baselinePuts)
                        || (!burst.isSteady() && burstsByClient.get(burst.client()) <= OCCASIONAL_BURSTS_MAX))
                .map(TrafficAnalyzer::auditedEntry)
                .filter(entry -> entry.overlaps(timeRange))
                .toList();
    }

    private boolean isUnusual(MassChange burst, long baseline) {
        long keys = burst.totals().changes();
        long intervals = Math.max(1, burst.length().dividedBy(historyResolution.length()));
        return keys >= MassChange.LARGE_KEYS_MIN && isFarAbove(keys / intervals, baseline);
    }

    /** Returns the deletions within a run. A burst may extend into the adjacent intervals with a few keys. */
    private List<MassChange> during(List<Slot> run, List<MassChange> audited) {
        Duration interval = historyResolution.length();
        Instant start = run.get(0).time;
        Instant end = run.get(run.size() - 1).time.plus(interval);
        TimeRange firstRequests = new TimeRange(start.minus(interval), end.plusSeconds(1));
        TimeRange lastRequests = new TimeRange(start, end.plus(interval));
        return audited.stream()
                .filter(deletion -> firstRequests.contains(deletion.totals().first())
                        && lastRequests.contains(deletion.totals().last()))
                .toList();
    }

    private static TimelineEntry auditedEntry(MassChange burst) {
        TimelineEntry entry = TimelineEntry.at(
                        burst.totals().first(),
                        burst.isDeletion() ? TimelineCategory.DELETION : TimelineCategory.OVERWRITE,
                        burst.isDeletion() ? TimelineSeverity.WARNING : TimelineSeverity.NOTICE,
                        null,
                        burst.gist())
                .withText(burst.describe() + " in " + pluralize(burst.totals().requests(), "request"))
                .withEnd(burst.totals().last())
                .withAmount(burst.totals().changes(), Duration.ZERO);
        return burst.isPruning() ? entry.unmergeable() : entry;
    }

    private static boolean isFarAbove(long keys, long baseline) {
        return keys >= BASELINE_FACTOR * baseline + HALF_KEYS_MIN;
    }

    /** Returns the 75th percentile over all intervals. */
    private long baseline(ToLongFunction<Slot> metric) {
        long[] sorted = slots.values().stream().mapToLong(metric).sorted().toArray();
        return sorted.length < BASELINE_SLOTS_MIN ? 0 : sorted[(sorted.length - 1) * 3 / 4];
    }

    private List<Slot> slotsInRange() {
        return List.copyOf(slots.subMap(historyResolution.startOf(timeRange.since()), timeRange.until())
                .values());
    }

    private List<List<Slot>> runs(Predicate<Slot> filter) {
        List<List<Slot>> runs = new ArrayList<>();
        Instant runEnd = Instant.MIN;
        for (Slot slot : slotsInRange()) {
            if (filter.test(slot)) {
                if (slot.time.isAfter(runEnd)) {
                    runs.add(new ArrayList<>());
                }
                runs.get(runs.size() - 1).add(slot);
                runEnd = slot.time.plus(historyResolution.length()).plus(MAX_GAP);
            }
        }
        return runs;
    }

    private TimelineEntry entry(
            List<Slot> run,
            TimelineCategory timelineCategory,
            TimelineSeverity timelineSeverity,
            String summary,
            long amount) {
        return TimelineEntry.at(run.get(0).time, timelineCategory, timelineSeverity, null, summary)
                .withEnd(run.get(run.size() - 1).time.plus(historyResolution.length()))
                .withAmount(amount, historyResolution.length());
    }

    private static long sum(List<Slot> run, ToLongFunction<Slot> metric) {
        return run.stream().mapToLong(metric).sum();
    }

    private static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private static String describeAttribution(long explained, List<String> unread) {
        String gap = "the audit log of " + String.join(", ", unread) + " could not be read in full";
        if (explained > 0) {
            return "; the audit logs identify the client for " + number(explained) + " of them"
                    + (unread.isEmpty() ? "" : ", but " + gap);
        }
        return unread.isEmpty()
                ? "; the audit logs do not identify the client"
                : "; the client is unknown, because " + gap;
    }
}
