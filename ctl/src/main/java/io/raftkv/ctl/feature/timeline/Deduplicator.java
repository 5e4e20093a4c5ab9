package io.raftkv.ctl.feature.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges repeated timeline entries. The longer the timeline, the further apart the merged entries may be, except that
 * node and leader events are merged only within one incident.
 */
final class Deduplicator {
    /** The number of entries that fits on one screen with the title and notes. */
    private static final int TARGET_LINES = 32;

    private static final Duration MIN_GAP = Duration.ofMinutes(5);

    /** Up to three repeats are shown separately, unless they are routine. */
    private static final int REPEATS_MIN = 4;

    private Deduplicator() {}

    /**
     * Identifies entries that repeat each other.
     *
     * @param size the number of digits in the amount, so that a large deletion is not merged with small ones
     */
    private record DedupKey(String gist, TimelineSeverity weight, int size) {
        static DedupKey of(TimelineEntry entry) {
            boolean routine = entry.weight() == TimelineSeverity.ROUTINE;
            return new DedupKey(
                    entry.gist(),
                    entry.weight(),
                    routine ? 0 : Long.toString(entry.amount()).length());
        }
    }

    /**
     * Merges repeated entries.
     *
     * @param entries the entries in timeline order
     */
    static List<TimelineEntry> deduplicate(List<TimelineEntry> entries, Duration rangeLength) {
        Duration maxGap = MIN_GAP;
        List<TimelineEntry> merged = mergeWithin(entries, maxGap);
        while (merged.size() > TARGET_LINES && maxGap.compareTo(rangeLength) < 0) {
            maxGap = maxGap.multipliedBy(2);
            merged = mergeWithin(entries, maxGap);
        }
        return merged;
    }

    private static List<TimelineEntry> mergeWithin(List<TimelineEntry> entries, Duration maxGap) {
        List<List<TimelineEntry>> groups = new ArrayList<>();
        Map<DedupKey, List<TimelineEntry>> open = new HashMap<>();
        for (TimelineEntry entry : entries) {
            List<TimelineEntry> group = open.get(DedupKey.of(entry));
            if (group == null || !isRepeat(group.get(group.size() - 1), entry, maxGap)) {
                open.values().removeIf(other -> endsIncident(entry, other.get(0)));
                group = new ArrayList<>();
                groups.add(group);
                open.put(DedupKey.of(entry), group);
            }
            group.add(entry);
        }
        List<TimelineEntry> merged = new ArrayList<>();
        for (List<TimelineEntry> group : groups) {
            int minRepeats = group.get(0).weight() == TimelineSeverity.ROUTINE ? 2 : REPEATS_MIN;
            merged.addAll(group.size() < minRepeats ? group : List.of(merge(group)));
        }
        merged.sort(TimelineEntry.ORDER);
        return merged;
    }

    /** An administrator's action separates incidents, and so does a new node event for the elections that it causes. */
    private static boolean endsIncident(TimelineEntry next, TimelineEntry repeated) {
        return switch (next.kind()) {
            case ACTION -> next.weight() != TimelineSeverity.ROUTINE && isIncident(repeated);
            case NODE -> repeated.kind() == TimelineCategory.LEADER;
            default -> false;
        };
    }

    private static boolean isIncident(TimelineEntry entry) {
        return entry.kind() == TimelineCategory.NODE || entry.kind() == TimelineCategory.LEADER;
    }

    /** Returns whether the entries can be merged. An ongoing entry is never merged. */
    private static boolean isRepeat(TimelineEntry earlier, TimelineEntry later, Duration maxGap) {
        return later.gist() != null
                && earlier.until() != null
                && later.until() != null
                && (later.weight() == TimelineSeverity.ROUTINE
                        || !later.time().isAfter(earlier.until().plus(isIncident(later) ? MIN_GAP : maxGap)));
    }

    private static TimelineEntry merge(List<TimelineEntry> group) {
        TimelineEntry first = group.get(0);
        TimelineEntry last = group.get(group.size() - 1);
        Instant until = group.stream()
                .map(TimelineEntry::until)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        long amount = group.stream().mapToLong(TimelineEntry::amount).sum();
        int count = group.stream().mapToInt(TimelineEntry::count).sum();
        String text = first.gist() + ", " + TimelineEntry.pluralize(count, "time");
        if (amount > group.size()) {
            text += " (" + TimelineEntry.pluralize(amount, first.kind().unit()) + " in total)";
        } else if (first.weight() != TimelineSeverity.ROUTINE && !last.text().equals(last.gist())) {
            text += "; most recent: " + last.text();
        }
        boolean oneNode = group.stream().map(TimelineEntry::node).distinct().count() == 1;
        return new TimelineEntry(
                first.time(),
                until,
                first.grain(),
                first.kind(),
                first.weight(),
                oneNode ? first.node() : null,
                text,
                first.gist(),
                amount,
                count,
                false);
    }
}
