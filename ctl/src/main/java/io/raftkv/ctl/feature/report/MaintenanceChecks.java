package io.raftkv.ctl.feature.report;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.output.TimeRange;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Base class for the daily, weekly, monthly and quarterly maintenance checks. */
abstract class MaintenanceChecks {
    final ReportData reportData;

    MaintenanceChecks(ReportData reportData) {
        this.reportData = reportData;
    }

    /** Returns the results in {@link ChecklistItem} order. */
    abstract List<ChecklistResult> items();

    static ChecklistResult check(ChecklistItem checklistItem, Consumer<ChecklistResultBuilder> check) {
        ChecklistResultBuilder item = new ChecklistResultBuilder(checklistItem);
        check.accept(item);
        return item.build();
    }

    static String signOffCommand(ChecklistItem checklistItem) {
        return command("raftkvctl report --done %s", checklistItem);
    }

    /** Returns the command that shows the events around the given time. */
    static String timelineCommand(Instant time) {
        Instant hour = HistoryResolution.HOUR.startOf(time);
        return command(
                "raftkvctl timeline --since %s --until %s",
                hour.minus(Duration.ofHours(1)), hour.plus(Duration.ofHours(2)));
    }

    /**
     * Reports a past event. It can be investigated but not fixed, so it is due for one cadence interval or until it is
     * signed off, and then becomes a note.
     */
    void reportEvent(ChecklistResultBuilder item, Instant time, String description, String command) {
        if (time.isBefore(reportData.openSince(item.checklistItem()))) {
            item.note(description, command);
        } else {
            item.due(description, command, signOffCommand(item.checklistItem()));
        }
    }

    /** Returns the start of the report period, or of the item's current interval if that is earlier. */
    Instant lookbackStart(ChecklistItem checklistItem) {
        Instant open = reportData.openSince(checklistItem);
        return open.isBefore(reportData.period().since())
                ? open
                : reportData.period().since();
    }

    /** Reports each distinct event once per node, with its most recent time. */
    void reportEvent(ChecklistResultBuilder item, ReportEventKind kind) {
        Map<String, List<ReportEvent>> groups = reportData.events(kind, lookbackStart(item.checklistItem())).stream()
                .collect(Collectors.groupingBy(ReportEvent::words, LinkedHashMap::new, Collectors.toList()));
        groups.forEach((description, all) -> {
            Instant last = all.get(all.size() - 1).time();
            String frequency =
                    all.size() == 1 ? "" : " " + ReportValueFormat.number(all.size()) + " times, most recently";
            reportEvent(item, last, description + frequency + " on " + reportData.minute(last), timelineCommand(last));
        });
    }

    /** Notes each distinct event of the report period, without making the item due. */
    void noteEvents(ChecklistResultBuilder item, ReportEventKind kind) {
        reportData.events(kind, reportData.period().since()).stream()
                .collect(Collectors.toMap(
                        ReportEvent::words, ReportEvent::time, (earlier, later) -> later, TreeMap::new))
                .forEach((description, last) -> item.note(
                        description + ", most recently on " + reportData.minute(last), timelineCommand(last)));
    }

    /** Records any gaps in the node history, and returns whether the period has any history. */
    boolean hasHistory(ChecklistResultBuilder item) {
        item.unchecked(reportData.histories().gaps());
        if (reportData.current().isEmpty() && reportData.histories().gaps().isEmpty()) {
            item.unchecked(List.of("the nodes have no history for this period"));
        }
        return !reportData.current().isEmpty();
    }

    /** Adds the previous period's count as the trend, for sources other than the node history. */
    void addTrend(ChecklistResultBuilder item, String noun, List<Instant> times) {
        if (!reportData.clusterStart().isAfter(reportData.previousPeriodStart())) {
            TimeRange before = new TimeRange(
                    reportData.previousPeriodStart(), reportData.period().since());
            item.trend(ReportValueFormat.count(
                            times.stream().filter(before::contains).count(), noun)
                    + " recorded in the previous period");
        }
    }

    /**
     * Determines when a manual task was last done.
     *
     * @param evidence the last time that the task was observed automatically
     * @return the later of that time and the last sign-off
     */
    Optional<Instant> lastDone(ChecklistResultBuilder item, Optional<Instant> evidence) {
        Optional<SignOff> signed = Optional.ofNullable(reportData.signOffs().get(item.checklistItem()))
                .filter(entry -> evidence.isEmpty() || entry.time().isAfter(evidence.get()));
        signed.ifPresent(entry -> item.summary("signed off on " + reportData.day(entry.time()) + " by " + entry.by()));
        return signed.map(SignOff::time).or(() -> evidence);
    }

    /** Schedules a manual task one interval after it was last done, or after the cluster was created. */
    void scheduleRecurring(ChecklistResultBuilder item, Optional<Instant> done, String task, String... commands) {
        if (done.isEmpty()) {
            item.later();
        }
        scheduleAfter(item, done.orElse(reportData.clusterStart()), task, commands);
    }

    private void scheduleAfter(ChecklistResultBuilder item, Instant time, String task, String... commands) {
        Instant next = time.plus(item.checklistItem().cadence().length());
        if (next.isAfter(reportData.now())) {
            item.next(task + " (due " + reportData.day(next) + ")");

        } else {
            item.due(
                    "due since " + reportData.day(next) + ": " + task,
                    Stream.concat(Stream.of(commands), Stream.of(signOffCommand(item.checklistItem())))
                            .toArray(String[]::new));
        }
    }

    /** Schedules a manual task one interval after the first event that triggered it. */
    void scheduleTriggered(ChecklistResultBuilder item, String noun, List<MaintenanceCause> causes, String task) {
        Optional<Instant> done = lastDone(item, Optional.empty());
        List<MaintenanceCause> open = causes.stream()
                .filter(taskTrigger -> done.isEmpty() || taskTrigger.time().isAfter(done.get()))
                .toList();
        String since = done.isPresent() ? " since then" : " recorded";
        if (open.isEmpty()) {
            item.summary(ReportValueFormat.count(0, noun) + since);
            return;
        }
        item.summary(ReportValueFormat.count(open.size(), noun) + since + ": "
                + ReportValueFormat.byFrequency(open.stream().map(MaintenanceCause::description)));
        item.later();
        scheduleAfter(
                item,
                Collections.min(open, Comparator.comparing(MaintenanceCause::time))
                        .time(),
                task);
    }
}
