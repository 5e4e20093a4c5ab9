package io.raftkv.ctl.feature.timeline;

import static io.raftkv.ctl.feature.timeline.TimelineEntry.many;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** What clients met with, and what they deleted: the counts of all nodes, minute by minute or hour by hour. */
final class TrafficAnalyzer {
    /** Fewer failures than one in so many requests are no outage. */
    private static final int OUTAGE_ONE_IN = 100;

    private static final int OUTAGE_REQUESTS_MIN = 10;
    private static final int TIMES_THE_USUAL = 3;
    private static final int MASS_KEYS_MIN = 100;

    /** Fewer keys are a mass, too, if they are half of all. */
    private static final int HALF_KEYS_MIN = 10;

    /** With fewer minutes or hours, nobody can say what is usual. */
    private static final int USUAL_SLOTS_MIN = 10;

    private static final Duration PAUSE_MAX = Duration.ofMinutes(2);

    private final HistoryResolution step;
    private final TimeRange stretch;
    private final NavigableMap<Instant, Slot> slots = new TreeMap<>();

    /** One minute or hour of the cluster. */
    private static final class Slot {
        private final Instant time;
        private long refusals;
        private long errors;
        private long served;
        private long deletes;
        private long term = -1;

        /** At its end, by the leader's count, since a follower may be catching up; -1 without a leader. */
        private long keys = -1;

        private long keysBefore = -1;

        Slot(Instant time) {
            this.time = time;
        }

        void add(HistorySample sample) {
            refusals += sample.get(HistoryMetric.REFUSALS);
            errors += sample.get(HistoryMetric.ERRORS);
            deletes += sample.get(HistoryMetric.DELETES);
            served += sample.get(HistoryMetric.GETS)
                    + sample.get(HistoryMetric.PUTS)
                    + sample.get(HistoryMetric.DELETES)
                    + sample.get(HistoryMetric.LISTS);
            if (sample.get(HistoryMetric.ROLE) == HistoryMetric.LEADS && sample.get(HistoryMetric.TERM) > term) {
                term = sample.get(HistoryMetric.TERM);
                keys = sample.get(HistoryMetric.KEYS);
            }
        }

        long failed() {
            return refusals + errors;
        }

        long fall() {
            return keys < 0 ? 0 : Math.max(0, keysBefore - keys);
        }
    }

    /** @param pasts with samples of that step; those outside of the stretch tell what is usual */
    TrafficAnalyzer(List<NodeHistory> pasts, HistoryResolution step, TimeRange stretch) {
        this.step = step;
        this.stretch = stretch;
        for (NodeHistory past : pasts) {
            for (HistorySample sample : past.samples()) {
                Instant middle = sample.time()
                        .minus(past.clockAhead())
                        .plus(step.length().dividedBy(2));
                slots.computeIfAbsent(step.startOf(middle), Slot::new).add(sample);
            }
        }
        long keys = -1;
        for (Slot slot : slots.values()) {
            slot.keysBefore = keys;
            keys = slot.keys < 0 ? keys : slot.keys;
        }
    }

    /** @param folded whether failures that are too few for an outage are one line for the whole stretch */
    List<TimelineEntry> failures(boolean folded) {
        List<TimelineEntry> entries = new ArrayList<>();
        NavigableMap<Instant, Slot> scattered = new TreeMap<>();
        told().stream().filter(slot -> slot.failed() > 0).forEach(slot -> scattered.put(slot.time, slot));
        for (List<Slot> run :
                runs(slot -> slot.failed() > 0 && (!folded || slot.failed() * OUTAGE_ONE_IN >= slot.served))) {
            long failed = sum(run, Slot::failed);
            long served = sum(run, slot -> slot.served);
            if (!folded || failed >= OUTAGE_REQUESTS_MIN || failed >= served) {
                run.forEach(slot -> scattered.remove(slot.time));
                long percent = 100 * failed / (failed + served);
                entries.add(
                        entry(run, TimelineCategory.CLIENTS, TimelineSeverity.FAILURE, "client requests failed", failed)
                                .saying("clients: " + failures(run) + " (" + (percent == 0 ? "under 1" : percent)
                                        + "% of all requests)"));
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
                    .saying("clients: " + failures(few)
                            + (few.size() == 1 ? "" : ", spread over " + many(few.size(), step.toString()))));
        }
        return entries;
    }

    private static String failures(List<Slot> run) {
        long refusals = sum(run, slot -> slot.refusals);
        long errors = sum(run, slot -> slot.errors);
        if (refusals == 0) {
            return many(errors, "request") + " failed";
        }
        return many(refusals, "request") + " rejected" + (errors == 0 ? "" : ", " + number(errors) + " failed");
    }

    List<TimelineEntry> deletions() {
        long usualDeletes = usual(slot -> slot.deletes);
        long usualFall = usual(Slot::fall);
        List<TimelineEntry> entries = new ArrayList<>();
        for (List<Slot> run :
                runs(slot -> isFarAbove(slot.deletes, usualDeletes) || isFarAbove(slot.fall(), usualFall))) {
            long deletes = sum(run, slot -> slot.deletes);
            long fall = sum(run, Slot::fall);
            long unusual = Math.max(deletes - usualDeletes * run.size(), fall - usualFall * run.size());
            long before = run.get(0).keysBefore;
            long after = run.get(run.size() - 1).keys;
            if (unusual < MASS_KEYS_MIN && (before <= 0 || 2 * fall < before)) {
                continue;
            }
            String text = 2 * deletes >= fall
                    ? many(deletes, "key") + " deleted (usually "
                            + (usualDeletes == 0 ? "none" : number(usualDeletes) + " per " + step) + ")"
                    : many(fall, "key") + " removed without a delete request, for example by expiry or a restore";
            entries.add(entry(
                            run,
                            TimelineCategory.DELETION,
                            TimelineSeverity.WARNING,
                            "many keys were removed",
                            Math.max(deletes, fall))
                    .saying(text)
                    .adding(
                            before < 0 || after < 0
                                    ? ""
                                    : "; the key count went from " + number(before) + " to " + number(after)));
        }
        return entries;
    }

    private static boolean isFarAbove(long keys, long usual) {
        return keys >= TIMES_THE_USUAL * usual + HALF_KEYS_MIN;
    }

    /** What three quarters of all minutes or hours do not exceed. */
    private long usual(ToLongFunction<Slot> figure) {
        long[] sorted = slots.values().stream().mapToLong(figure).sorted().toArray();
        return sorted.length < USUAL_SLOTS_MIN ? 0 : sorted[(sorted.length - 1) * 3 / 4];
    }

    private List<Slot> told() {
        return List.copyOf(
                slots.subMap(step.startOf(stretch.since()), stretch.until()).values());
    }

    private List<List<Slot>> runs(Predicate<Slot> belongs) {
        List<List<Slot>> runs = new ArrayList<>();
        Instant reach = Instant.MIN;
        for (Slot slot : told()) {
            if (belongs.test(slot)) {
                if (slot.time.isAfter(reach)) {
                    runs.add(new ArrayList<>());
                }
                runs.get(runs.size() - 1).add(slot);
                reach = slot.time.plus(step.length()).plus(PAUSE_MAX);
            }
        }
        return runs;
    }

    private TimelineEntry entry(
            List<Slot> run, TimelineCategory kind, TimelineSeverity weight, String gist, long amount) {
        return TimelineEntry.at(run.get(0).time, kind, weight, null, gist)
                .lasting(run.get(run.size() - 1).time.plus(step.length()))
                .counted(amount, step.length());
    }

    private static long sum(List<Slot> run, ToLongFunction<Slot> figure) {
        return run.stream().mapToLong(figure).sum();
    }

    private static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }
}
