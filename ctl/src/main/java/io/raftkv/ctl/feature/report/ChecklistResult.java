package io.raftkv.ctl.feature.report;

import java.util.List;

/**
 * The result of checking one maintenance checklist item.
 *
 * @param figure a summary of the findings, or {@code null} if nothing could be checked
 * @param trend {@code null} if there is nothing to compare with
 * @param next an upcoming task with its due date, or {@code null}
 * @param reasons the reasons why the item is due, followed by notes
 * @param notSeen the parts that could not be checked, with reasons
 * @param actions suggested commands
 * @param byHand whether the item is a manual task
 * @param page the runbook page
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

    /** Returns whether the operator has a task, now or later, that needs the runbook. */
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
