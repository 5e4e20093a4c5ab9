package io.raftkv.ctl.review;

import com.fasterxml.jackson.annotation.JsonValue;
import io.raftkv.ctl.review.Chore.Cadence;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One item of the lists, looked at.
 *
 * @param figure what was found; {@code null} if nothing could be looked at
 * @param trend {@code null} if there is nothing to compare with
 * @param next a task that is not due yet, with its date; {@code null} if there is none
 * @param reasons why it is due, then what is merely worth knowing
 * @param notSeen what could not be looked at, and why
 * @param actions commands that help
 * @param byHand whether only a person can do it
 * @param page of the runbook
 */
record Item(
        Chore id,
        Cadence cadence,
        String title,
        Verdict verdict,
        String figure,
        String trend,
        String next,
        List<String> reasons,
        List<String> notSeen,
        List<String> actions,
        boolean byHand,
        String page) {

    /** The most urgent first. */
    enum Verdict {
        /** Somebody has to act. */
        DUE,
        /** Nothing that was seen is due, but not everything could be seen. */
        UNKNOWN,
        /** Worth knowing; nobody has to act. */
        NOTE,
        /** A task is waiting, but its time has not come. */
        LATER,
        GOOD;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Whether a person has something to do, now or later. */
    boolean needsPage() {
        return verdict == Verdict.DUE || byHand;
    }

    Item withOptions(String options) {
        List<String> whole = actions.stream().map(action -> action + options).toList();
        return new Item(id, cadence, title, verdict, figure, trend, next, reasons, notSeen, whole, byHand, page);
    }

    /** An item while it is being looked at. Its verdict is the most urgent one that anything gave. */
    static final class Draft {
        private final Chore chore;
        private final List<String> figures = new ArrayList<>();
        private final List<String> trends = new ArrayList<>();
        private final List<String> due = new ArrayList<>();
        private final List<String> notes = new ArrayList<>();
        private final Set<String> notSeen = new LinkedHashSet<>();
        private final Set<String> actions = new LinkedHashSet<>();
        private Verdict verdict = Verdict.GOOD;
        private String next;

        Draft(Chore chore) {
            this.chore = chore;
        }

        Chore chore() {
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
            atLeast(Verdict.DUE);
        }

        void note(String reason, String... commands) {
            notes.add(reason);
            actions.addAll(List.of(commands));
            atLeast(Verdict.NOTE);
        }

        void notSeen(List<String> reasons) {
            notSeen.addAll(reasons);
            atLeast(reasons.isEmpty() ? Verdict.GOOD : Verdict.UNKNOWN);
        }

        void next(String task) {
            next = task;
        }

        void later() {
            atLeast(Verdict.LATER);
        }

        private void atLeast(Verdict other) {
            verdict = other.compareTo(verdict) < 0 ? other : verdict;
        }

        Item item() {
            return new Item(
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
}
