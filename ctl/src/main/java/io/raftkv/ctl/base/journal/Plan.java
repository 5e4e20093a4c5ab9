package io.raftkv.ctl.base.journal;

import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.TextStyle;
import java.util.List;

/**
 * Describes the changes that a command is about to make. It is shown before any change; with {@code --dry-run}, the
 * command stops there.
 *
 * @param title a summary that names the target, such as {@code Remove node3 from prod}
 * @param steps the steps in order
 * @param consequences the effects and risks
 */
public record Plan(String title, List<String> steps, List<String> consequences) {
    public Plan {
        steps = List.copyOf(steps);
        consequences = List.copyOf(consequences);
    }

    /** Creates a plan from a procedure's own steps, so that it matches what is executed. */
    public static Plan of(Procedure procedure) {
        return new Plan(procedure.title(), procedure.stepNames(), procedure.consequences());
    }

    public CommandReport report() {
        return addTo(CommandReport.of("Plan", this).line(Cell.of("PLAN  " + title, TextStyle.STRONG)));
    }

    /** Appends the steps and consequences to a report that already has a title. */
    public CommandReport addTo(CommandReport report) {
        for (int i = 0; i < steps.size(); i++) {
            report.line("  " + (i + 1) + ". " + steps.get(i));
        }
        consequences.forEach(consequence -> report.line("  - " + consequence));
        return report;
    }
}
