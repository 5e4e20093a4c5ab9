package io.raftkv.ctl.feature.timeline;

import static io.raftkv.util.ShellCommand.command;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Formats a timeline as text and structured output, with notes on missing data and clock adjustments. */
record TimelineFormatter(
        String cluster, TimeRange timeRange, ZoneId zone, TimelineSources sources, List<TimelineGap> gaps) {
    private static final Duration MIN_REPORTED_SKEW = Duration.ofSeconds(1);

    private record Document(
            String cluster,
            String since,
            String until,
            List<Item> entries,
            @JsonProperty("clock_ahead_ms") Map<String, Long> clockAheadMillis,
            List<TimelineGap> missing,
            List<String> notes) {}

    private record Item(
            String time,
            String until,
            boolean ongoing,
            String kind,
            String level,
            String node,
            String text,
            Long amount,
            int count) {
        static Item of(TimelineEntry entry) {
            return new Item(
                    iso(entry.time()),
                    entry.until() == null || entry.until().equals(entry.time()) ? null : iso(entry.until()),
                    entry.until() == null,
                    entry.kind().toString(),
                    entry.weight().toString(),
                    entry.node(),
                    entry.text(),
                    entry.amount() == 0 ? null : entry.amount(),
                    entry.count());
        }
    }

    /** @param showsRoutine whether the table includes the routine entries, which structured output always has */
    CommandReport render(List<TimelineEntry> entries, boolean showsRoutine) {
        List<TimelineEntry> shown = entries.stream()
                .filter(entry -> showsRoutine || entry.weight() != TimelineSeverity.ROUTINE)
                .toList();
        List<String> notes = notes();
        entries.stream()
                .filter(entry ->
                        entry.kind() == TimelineCategory.DELETION || entry.kind() == TimelineCategory.OVERWRITE)
                .findFirst()
                .map(first -> first.time().minus(1, ChronoUnit.MINUTES).truncatedTo(ChronoUnit.MINUTES))
                .ifPresent(since -> notes.add(command(
                        "key names are not audited; to see the changed keys and the command that undoes the changes:"
                                + " raftkvctl kv history --prefix PREFIX --since %s",
                        since)));
        if (entries.stream().anyMatch(entry -> !entry.grain().isZero())) {
            notes.add(
                    "lines without seconds come from counters, so their order within that minute or hour is not known");
        }
        if (entries.stream().anyMatch(TimelineEntry::lacksOutcome)) {
            notes.add("an outcome is unknown if the operation's record could not be read, is no longer kept, or was not"
                    + " written, as in versions before 1.4");
        }
        Map<String, Long> clocks = new TreeMap<>();
        sources.hours().stream()
                .filter(history -> history.missing().isEmpty())
                .forEach(
                        history -> clocks.put(history.id(), history.clockAhead().toMillis()));
        List<Item> items = entries.stream().map(Item::of).toList();
        CommandReport report = CommandReport.of(
                        "Timeline",
                        new Document(
                                cluster, iso(timeRange.since()), iso(timeRange.until()), items, clocks, gaps, notes))
                .heading(
                        1,
                        "Timeline of " + cluster + ", " + minute(timeRange.since()) + " to " + minute(timeRange.until())
                                + " " + format("zzz", timeRange.until()))
                .table(
                        table(shown),
                        gaps.isEmpty()
                                ? "No " + (entries.isEmpty() ? "" : "notable ") + "events were recorded in this period."
                                : "No events were found, but some sources could not be read.");
        List<String> footer = new ArrayList<>(notes);
        if (shown.size() < entries.size()) {
            footer.add("to also see routine backups, snapshots and single denied requests, add --verbose");
        }
        if (!footer.isEmpty()) {
            report.line();
            footer.forEach(report::item);
        }
        return report;
    }

    private Table table(List<TimelineEntry> entries) {
        Instant first =
                entries.stream().map(TimelineEntry::time).reduce(timeRange.since(), (a, b) -> a.isBefore(b) ? a : b);
        Instant last = timeRange.until().minusMillis(1);
        String day = LocalDate.ofInstant(first, zone).equals(LocalDate.ofInstant(last, zone)) ? "" : "MMM dd ";
        boolean offsetChanges =
                !zone.getRules().getOffset(first).equals(zone.getRules().getOffset(last));
        Table table = Table.of(
                Column.left("TIME"),
                Column.right("DURATION"),
                Column.left("KIND").wide(),
                Column.left("EVENT"));
        for (TimelineEntry entry : entries) {
            String pattern = day + (entry.grain().isZero() ? "HH:mm:ss" : "HH:mm") + (offsetChanges ? " zzz" : "");
            // The span of repeated events is not the duration of any of them.
            boolean repeated = entry.count() > 1;
            table.row(
                    format(pattern, entry.time()),
                    repeated ? "" : length(entry),
                    entry.kind(),
                    Cell.of(
                            entry.text() + (repeated ? " (repeated until " + format(pattern, entry.until()) + ")" : ""),
                            style(entry)));
        }
        return table;
    }

    private static String length(TimelineEntry entry) {
        if (entry.until() == null) {
            return "ongoing";
        }
        Duration length = Duration.between(entry.time(), entry.until());
        return length.toSeconds() < 1 ? "" : HumanDuration.format(length);
    }

    private static TextStyle style(TimelineEntry entry) {
        return switch (entry.weight()) {
            case ROUTINE -> TextStyle.FAINT;
            case NOTICE -> TextStyle.PLAIN;
            case WARNING -> TextStyle.WARNING;
            case FAILURE -> TextStyle.BAD;
        };
    }

    /** Returns the notes, merging those that apply to several nodes. */
    List<String> notes() {
        Map<String, List<String>> nodesByNote = new LinkedHashMap<>();
        for (TimelineGap gap : gaps) {
            String note = gap.part() + (gap.part().equals("event log") ? " incomplete: " : " missing: ") + gap.reason();
            nodesByNote.computeIfAbsent(note, any -> new ArrayList<>()).add(gap.source());
        }
        for (NodeHistory history : sources.hours()) {
            for (String note : notesFor(history)) {
                nodesByNote.computeIfAbsent(note, any -> new ArrayList<>()).add(history.id());
            }
        }
        List<String> notes = new ArrayList<>();
        nodesByNote.forEach((note, nodes) -> notes.add(String.join(", ", nodes) + ": " + note));
        Instant boundary = TimelineSources.minutesSince(sources.now());
        if (timeRange.since().isBefore(boundary)
                && sources.hours().stream()
                        .anyMatch(history ->
                                history.oldest().filter(boundary::isAfter).isPresent())) {
            notes.add("before " + minute(boundary) + ", only hourly totals of requests and deletions are available");
        }
        return notes;
    }

    private List<String> notesFor(NodeHistory history) {
        List<String> notes = new ArrayList<>();
        Duration ahead = history.clockAhead();
        if (ahead.abs().compareTo(MIN_REPORTED_SKEW) >= 0) {
            notes.add("clock is " + HumanDuration.format(ahead.abs()) + (ahead.isNegative() ? " behind" : " ahead of")
                    + " the local clock; timestamps have been adjusted");
        }
        history.oldest()
                .map(hour -> historyStart(history, hour).minus(ahead))
                .filter(timeRange.since()::isBefore)
                .ifPresent(time -> notes.add(
                        (sources.eventLog().records().isEmpty() ? "history begins at " : "request counters begin at ")
                                + minute(time)));
        return notes;
    }

    /** Returns the time at which a node's history begins. The first recorded event is the node's start. */
    private static Instant historyStart(NodeHistory history, Instant oldestHour) {
        return history.events().stream()
                .map(event -> event.time())
                .findFirst()
                .filter(time -> HistoryResolution.HOUR.startOf(time).equals(oldestHour))
                .orElse(oldestHour);
    }

    private String minute(Instant time) {
        return format("uuuu-MM-dd HH:mm", time);
    }

    private String format(String pattern, Instant time) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH).format(time.atZone(zone));
    }

    private static String iso(Instant time) {
        return time.truncatedTo(ChronoUnit.MILLIS).toString();
    }
}
