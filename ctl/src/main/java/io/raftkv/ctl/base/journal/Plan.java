package io.raftkv.ctl.base.journal;

import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.TextStyle;
import java.util.List;

/**
 * What a command is about to do. It is shown before anything is done; with {@code --dry-run}, nothing else happens.
 *
 * @param title with the name of what is touched, e.g. {@code Remove node3 from prod}
 * @param steps in order
 * @param consequences what will be different afterwards, and what could go wrong
 */
public record Plan(String title, List<String> steps, List<String> consequences) {
    public Plan {
        steps = List.copyOf(steps);
        consequences = List.copyOf(consequences);
    }

    /** Shows exactly what will be carried out: the procedure's own steps. */
    public static Plan of(Procedure procedure) {
        return new Plan(procedure.title(), procedure.stepNames(), procedure.consequences());
    }

    public CommandReport report() {
        return addTo(CommandReport.of("Plan", this).line(Cell.of("PLAN  " + title, TextStyle.STRONG)));
    }

    /** Steps and consequences, below a title. */
    public CommandReport addTo(CommandReport report) {
        for (int i = 0; i < steps.size(); i++) {
            report.line("  " + (i + 1) + ". " + steps.get(i));
        }
        consequences.forEach(consequence -> report.line("  - " + consequence));
        return report;
    }
}
