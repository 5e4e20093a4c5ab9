package io.raftkv.ctl.feature.report;

import java.util.List;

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
record ChecklistResult(
        ChecklistItem id,
        Cadence cadence,
        String title,
        ChecklistVerdict verdict,
        String figure,
        String trend,
        String next,
        List<String> reasons,
        List<String> notSeen,
        List<String> actions,
        boolean byHand,
        String page) {

    /** Whether a person has something to do, now or later. */
    boolean needsRunbook() {
        return verdict == ChecklistVerdict.DUE || byHand;
    }

    ChecklistResult withOptions(String options) {
        List<String> fullCommands =
                actions.stream().map(action -> action + options).toList();
        return new ChecklistResult(
                id, cadence, title, verdict, figure, trend, next, reasons, notSeen, fullCommands, byHand, page);
    }
}
