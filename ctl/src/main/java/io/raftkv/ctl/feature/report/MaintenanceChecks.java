package io.raftkv.ctl.feature.report;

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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the checks of the four lists share. */
abstract class MaintenanceChecks {
    final ReportData facts;

    MaintenanceChecks(ReportData facts) {
        this.facts = facts;
    }

    /** In the order of {@link ChecklistItem}. */
    abstract List<ChecklistResult> items();

    static String signOff(ChecklistItem chore) {
        return "raftkvctl report --done " + chore;
    }

    /** Shows what happened around a time. */
    static String timeline(Instant time) {
        Instant hour = HistoryResolution.HOUR.startOf(time);
        return "raftkvctl timeline --since " + hour.minus(Duration.ofHours(1)) + " --until "
                + hour.plus(Duration.ofHours(2));
    }

    /**
     * Something that happened cannot be repaired, only looked into. So it is due for one round of its list or until it is
     * signed off, and a note after that.
     */
    void happened(ChecklistResultBuilder item, Instant time, String words, String command) {
        if (time.isBefore(facts.openSince(item.chore()))) {
            item.note(words, command);
        } else {
            item.due(words, command, signOff(item.chore()));
        }
    }

    /** The start of the period, or of this round of the item's list if that is earlier. */
    Instant lookBack(ChecklistItem chore) {
        Instant open = facts.openSince(chore);
        return open.isBefore(facts.period().since()) ? open : facts.period().since();
    }

    /** Each kind of event of each node once, with its last time. */
    void happened(ChecklistResultBuilder item, ReportEventKind kind) {
        Map<String, List<ReportEvent>> alike = facts.happenings(lookBack(item.chore())).stream()
                .filter(each -> each.kind() == kind)
                .collect(Collectors.groupingBy(ReportEvent::words, LinkedHashMap::new, Collectors.toList()));
        alike.forEach((words, all) -> {
            Instant last = all.get(all.size() - 1).time();
            String often =
                    all.size() == 1 ? "" : " " + MaintenanceReportFormat.number(all.size()) + " times, most recently";
            happened(item, last, words + often + " on " + facts.minute(last), timeline(last));
        });
    }

    /** Says so if the figures from the nodes' history are incomplete; false if there are none. */
    boolean hasHistory(ChecklistResultBuilder item) {
        item.notSeen(facts.pasts().gaps());
        if (facts.current().isEmpty() && facts.pasts().gaps().isEmpty()) {
            item.notSeen(List.of("the nodes have no history for this period"));
        }
        return !facts.current().isEmpty();
    }

    /** A count against that of the time before, for sources that are not the history. */
    void compare(ChecklistResultBuilder item, String noun, List<Instant> times) {
        if (!facts.begun().isAfter(facts.earlier())) {
            TimeRange before = new TimeRange(facts.earlier(), facts.period().since());
            item.trend(MaintenanceReportFormat.count(
                            times.stream().filter(before::contains).count(), noun)
                    + " recorded in the previous period");
        }
    }

    /**
     * For what only a person can do.
     *
     * @param evidence when the product last saw it done
     * @return when it was last done, by that or by somebody's word
     */
    Optional<Instant> lastDone(ChecklistResultBuilder item, Optional<Instant> evidence) {
        Optional<SignOff> signed = Optional.ofNullable(facts.signOffs().get(item.chore()))
                .filter(word -> evidence.isEmpty() || word.time().isAfter(evidence.get()));
        signed.ifPresent(word -> item.figure("signed off on " + facts.day(word.time()) + " by " + word.by()));
        return signed.map(SignOff::time).or(() -> evidence);
    }

    /** A person's task is due one round after it was last done, or after the cluster began. */
    void recurring(ChecklistResultBuilder item, Optional<Instant> done, String task, String... commands) {
        if (done.isEmpty()) {
            item.later();
        }
        oneRoundAfter(item, done.orElse(facts.begun()), task, commands);
    }

    private void oneRoundAfter(ChecklistResultBuilder item, Instant time, String task, String... commands) {
        Instant next = time.plus(item.chore().cadence().length());
        if (next.isAfter(facts.now())) {
            item.next(task + " (due " + facts.day(next) + ")");

        } else {
            item.due(
                    "due since " + facts.day(next) + ": " + task,
                    Stream.concat(Stream.of(commands), Stream.of(signOff(item.chore())))
                            .toArray(String[]::new));
        }
    }

    /** A person's task that is due one round after something gave cause for it. */
    void afterCauses(ChecklistResultBuilder item, String noun, List<TaskTrigger> causes, String task) {
        Optional<Instant> done = lastDone(item, Optional.empty());
        List<TaskTrigger> open = causes.stream()
                .filter(cause -> done.isEmpty() || cause.time().isAfter(done.get()))
                .toList();
        String since = done.isPresent() ? " since then" : " recorded";
        if (open.isEmpty()) {
            item.figure(MaintenanceReportFormat.count(0, noun) + since);
            return;
        }
        item.figure(MaintenanceReportFormat.count(open.size(), noun) + since + ": "
                + MaintenanceReportFormat.tally(open.stream().map(TaskTrigger::words)));
        item.later();
        oneRoundAfter(
                item,
                Collections.min(open, Comparator.comparing(TaskTrigger::time)).time(),
                task);
    }
}
