package io.raftkv.ctl.base.journal;

import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.util.Check;
import java.util.List;
import java.util.stream.Stream;

/**
 * Describes the changes that a command is about to make. It is shown before any change; with {@code --dry-run}, the
 * command stops there.
 *
 * @param title a summary that names the target, such as {@code Remove node3 from prod}
 * @param steps the step names in order, which appear only in machine-readable output
 * @param descriptions the text to show for each step
 * @param consequences the effects and risks, beginning with what is lost and what stops
 */
public record Plan(String title, List<String> steps, List<String> descriptions, List<String> consequences) {
    /** The plan of a command whose requested state already exists. */
    public static final Plan NONE = new Plan("Nothing to change", List.of(), List.of());

    public Plan {
        steps = List.copyOf(steps);
        descriptions = List.copyOf(descriptions);
        consequences = List.copyOf(consequences);
        Check.argument(steps.size() == descriptions.size(), "each step needs one description");
    }

    /** Creates a plan that shows its steps by name. */
    public Plan(String title, List<String> steps, List<String> consequences) {
        this(title, steps, steps, consequences);
    }

    /** Creates a plan from a procedure's own steps, so that it matches what is executed. */
    public static Plan of(Procedure procedure) {
        return of(procedure.title(), procedure.steps(), procedure.consequences());
    }

    public static Plan of(String title, List<Step> steps, List<String> consequences) {
        return new Plan(
                title,
                steps.stream().map(Step::name).toList(),
                steps.stream().map(Step::description).toList(),
                consequences);
    }

    /** Returns {@link #NONE} if the requested state already exists, and otherwise this plan. */
    public Plan unless(boolean done) {
        return done ? NONE : this;
    }

    public Plan withConsequences(List<String> replacement) {
        return new Plan(title, steps, descriptions, replacement);
    }

    public Plan withConsequencesAdded(List<String> more) {
        return withConsequences(concat(consequences, more));
    }

    /** Returns a copy with an additional step before all others. */
    public Plan withFirstStep(String step) {
        return new Plan(title, concat(List.of(step), steps), concat(List.of(step), descriptions), consequences);
    }

    /** Returns a copy with an additional step after all others. */
    public Plan withLastStep(String name, String description) {
        return new Plan(title, concat(steps, List.of(name)), concat(descriptions, List.of(description)), consequences);
    }

    /** Returns a copy with another plan's steps and consequences appended. */
    public Plan followedBy(Plan next) {
        return new Plan(
                title,
                concat(steps, next.steps),
                concat(descriptions, next.descriptions),
                concat(consequences, next.consequences));
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    public CommandReport report() {
        return addTo(CommandReport.of("Plan", this).line(Cell.of("PLAN  " + title, TextStyle.STRONG)));
    }

    /** Appends the consequences and then the steps to a report that already has a title. */
    public CommandReport addTo(CommandReport report) {
        consequences.forEach(consequence -> report.line("  - " + consequence));
        for (int i = 0; i < steps.size(); i++) {
            report.line("  " + (i + 1) + ". " + descriptions.get(i));
        }
        return report;
    }
}
