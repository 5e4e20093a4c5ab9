package io.raftkv.ctl.feature.report;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** An item while it is being looked at. Its verdict is the most urgent one that anything gave. */
final class ChecklistResultBuilder {
    private final ChecklistItem chore;
    private final List<String> figures = new ArrayList<>();
    private final List<String> trends = new ArrayList<>();
    private final List<String> due = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Set<String> notSeen = new LinkedHashSet<>();
    private final Set<String> actions = new LinkedHashSet<>();
    private ChecklistVerdict verdict = ChecklistVerdict.GOOD;
    private String next;

    ChecklistResultBuilder(ChecklistItem chore) {
        this.chore = chore;
    }

    ChecklistItem chore() {
        return chore;
    }

    void figure(String words) {
        figures.add(words);
    }

    void trend(String words) {
        trends.add(words);
    }

    void due(String reason, String... commands) {
        due.add(reason);
        actions.addAll(List.of(commands));
        atLeast(ChecklistVerdict.DUE);
    }

    void note(String reason, String... commands) {
        notes.add(reason);
        actions.addAll(List.of(commands));
        atLeast(ChecklistVerdict.NOTE);
    }

    void notSeen(List<String> reasons) {
        notSeen.addAll(reasons);
        atLeast(reasons.isEmpty() ? ChecklistVerdict.GOOD : ChecklistVerdict.UNKNOWN);
    }

    void next(String task) {
        next = task;
    }

    void later() {
        atLeast(ChecklistVerdict.LATER);
    }

    private void atLeast(ChecklistVerdict other) {
        verdict = other.compareTo(verdict) < 0 ? other : verdict;
    }

    ChecklistResult item() {
        return new ChecklistResult(
                chore,
                chore.cadence(),
                chore.title(),
                verdict,
                figures.isEmpty() ? null : String.join("; ", figures),
                trends.isEmpty() ? null : String.join("; ", trends),
                next,
                Stream.concat(due.stream(), notes.stream()).toList(),
                List.copyOf(notSeen),
                List.copyOf(actions),
                chore.isByHand(),
                chore.page());
    }
}
