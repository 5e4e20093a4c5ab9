package io.raftkv.ctl.feature.report;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Accumulates the result for a checklist item. The most urgent reported verdict wins. */
final class ChecklistResultBuilder {
    private final ChecklistItem checklistItem;
    private final List<String> summaries = new ArrayList<>();
    private final List<String> trends = new ArrayList<>();
    private final List<String> due = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Set<String> unchecked = new LinkedHashSet<>();
    private final Set<String> actions = new LinkedHashSet<>();
    private ChecklistVerdict verdict = ChecklistVerdict.GOOD;
    private String next;

    ChecklistResultBuilder(ChecklistItem checklistItem) {
        this.checklistItem = checklistItem;
    }

    ChecklistItem checklistItem() {
        return checklistItem;
    }

    void summary(String text) {
        summaries.add(text);
    }

    void trend(String text) {
        trends.add(text);
    }

    void due(String reason, String... commands) {
        due.add(reason);
        actions.addAll(List.of(commands));
        raiseVerdict(ChecklistVerdict.DUE);
    }

    void note(String reason, String... commands) {
        notes.add(reason);
        actions.addAll(List.of(commands));
        raiseVerdict(ChecklistVerdict.NOTE);
    }

    void unchecked(List<String> reasons) {
        unchecked.addAll(reasons);
        raiseVerdict(reasons.isEmpty() ? ChecklistVerdict.GOOD : ChecklistVerdict.UNKNOWN);
    }

    void next(String task) {
        next = task;
    }

    void later() {
        raiseVerdict(ChecklistVerdict.LATER);
    }

    private void raiseVerdict(ChecklistVerdict other) {
        verdict = other.compareTo(verdict) < 0 ? other : verdict;
    }

    ChecklistResult build() {
        return new ChecklistResult(
                checklistItem,
                checklistItem.cadence(),
                checklistItem.title(),
                verdict,
                summaries.isEmpty() ? null : String.join("; ", summaries),
                trends.isEmpty() ? null : String.join("; ", trends),
                next,
                Stream.concat(due.stream(), notes.stream()).toList(),
                List.copyOf(unchecked),
                List.copyOf(actions),
                checklistItem.isManual(),
                checklistItem.runbook());
    }
}
