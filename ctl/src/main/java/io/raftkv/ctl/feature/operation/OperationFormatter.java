package io.raftkv.ctl.feature.operation;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.journal.JournalRecord.Begun;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.journal.StepState;
import io.raftkv.ctl.base.journal.StoredOperation;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Formats operations for the {@code op} commands. */
final class OperationFormatter {
    private OperationFormatter() {}

    private record Item(
            String id,
            String kind,
            String title,
            OperationState state,
            String context,
            String clusterId,
            OperatorIdentity operator,
            Long pid,
            Long begunMillis,
            Long lastMillis,
            Integer stepsDone,
            Integer stepsTotal,
            String problem) {}

    private record Items(List<Item> operations) {}

    private record StepItem(
            int step,
            String name,
            String description,
            StepPhase state,
            boolean mayHaveActed,
            Long begunMillis,
            Long endedMillis,
            String note) {}

    private record OperationDetails(
            Item operation,
            String program,
            Object parameters,
            String remark,
            List<StepItem> steps,
            String parentCommand) {}

    /** @param emptyMessage the message to print if there are no operations */
    static CommandReport list(List<ListedOperation> listed, String emptyMessage) {
        List<Item> items = listed.stream().map(OperationFormatter::item).toList();
        Table table = Table.of(
                Column.left("ID"),
                Column.left("KIND"),
                Column.left("CONTEXT"),
                Column.left("STATE"),
                Column.right("STEPS"),
                Column.right("AGE"),
                Column.left("WHAT"),
                Column.left("WHO").wide(),
                Column.right("PID").wide(),
                Column.left("CLUSTER ID").wide());
        for (Item item : items) {
            table.row(
                    item.id(),
                    item.kind(),
                    item.context(),
                    Cell.of(item.state(), style(item.state())),
                    item.stepsTotal() == null ? null : item.stepsDone() + "/" + item.stepsTotal(),
                    item.begunMillis() == null ? null : age(item.begunMillis()),
                    item.title() == null ? item.problem() : item.title(),
                    item.operator() == null ? null : item.operator().describe(),
                    item.pid(),
                    item.clusterId());
        }
        return CommandReport.of("OperationList", new Items(items))
                .table(table, emptyMessage)
                .names(items.stream().map(Item::id).toList());
    }

    static CommandReport of(ListedOperation listed) {
        Operation operation = listed.stored().operation().orElseThrow();
        Item item = item(listed);
        Begun begun = operation.begun();
        String remark = operation.ended().map(ended -> ended.remark()).orElse(null);
        List<StepItem> steps =
                operation.steps().stream().map(OperationFormatter::step).toList();
        Table table = Table.of(
                Column.right("STEP"),
                Column.left("STATE"),
                Column.right("TOOK"),
                Column.left("WHAT"),
                Column.left("NOTE"));
        for (StepItem step : steps) {
            table.row(
                    step.step(),
                    Cell.of(step.state(), style(step.state())),
                    formatDuration(step),
                    step.description(),
                    step.note());
        }
        CommandReport report = CommandReport.of(
                        "Operation",
                        new OperationDetails(
                                item, begun.program(), begun.parameters(), remark, steps, begun.parentCommand()))
                .line(Cell.of(item.id() + "  " + item.title(), TextStyle.STRONG))
                .line("  state    ", Cell.of(item.state(), style(item.state())), remark == null ? "" : ", " + remark)
                .line("  context  ", item.context(), item.clusterId() == null ? "" : "  cluster " + item.clusterId())
                .line(
                        "  started  ",
                        formatTime(item.begunMillis()),
                        " by ",
                        item.operator().describe())
                .line("  last     ", formatTime(item.lastMillis()))
                .name(item.id())
                .table(table);
        if (!listed.local()) {
            return report;
        }
        switch (item.state()) {
            case INTERRUPTED ->
                report.line(command(
                        "  resume: raftkvctl op resume %s   roll back: raftkvctl op abort %s", item.id(), item.id()));
            case HALF_ABORTED -> report.line(command("  roll back: raftkvctl op abort %s", item.id()));
            default -> {}
        }
        return report;
    }

    /** Returns advice on how to continue the larger procedure that the operation is part of. */
    static Optional<String> parentAdvice(Operation operation) {
        return operation
                .parentCommand()
                .map(command -> "this operation was only one part of a command; continue with: " + command);
    }

    /** Summarizes an operation. If its journal is corrupt, most fields other than the ID are {@code null}. */
    private static Item item(ListedOperation listed) {
        StoredOperation stored = listed.stored();
        Optional<Operation> operation = stored.operation();
        Optional<Begun> begun = operation.map(Operation::begun);
        return new Item(
                stored.id(),
                begun.map(Begun::kind).orElse(null),
                begun.map(Begun::title).orElse(null),
                listed.state(),
                begun.map(Begun::context).orElse(null),
                begun.map(Begun::clusterId).orElse(null),
                begun.map(Begun::operator).orElse(null),
                stored.pid().orElse(null),
                begun.map(Begun::atMillis).orElse(null),
                operation.map(Operation::lastMillis).orElse(null),
                operation.map(OperationFormatter::stepsDone).orElse(null),
                operation.map(known -> known.steps().size()).orElse(null),
                stored.problem().orElse(null));
    }

    private static int stepsDone(Operation operation) {
        return (int) operation.steps().stream()
                .filter(step -> step.progress() == StepPhase.DONE)
                .count();
    }

    private static StepItem step(StepState step) {
        return new StepItem(
                step.number(),
                step.name(),
                step.description(),
                step.progress(),
                step.mayHaveActed(),
                step.beganMillis().orElse(null),
                step.endedMillis().orElse(null),
                step.note().orElse(null));
    }

    private static String age(long sinceMillis) {
        return HumanDuration.formatMillis(Math.max(0, System.currentTimeMillis() - sinceMillis));
    }

    private static String formatTime(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String formatDuration(StepItem step) {
        boolean rolledBack = step.state() == StepPhase.UNDONE || step.state() == StepPhase.NOT_UNDONE;
        return rolledBack || step.begunMillis() == null || step.endedMillis() == null
                ? null
                : HumanDuration.formatMillis(Math.max(0, step.endedMillis() - step.begunMillis()));
    }

    private static TextStyle style(OperationState state) {
        return switch (state) {
            case DONE, RUNNING -> TextStyle.GOOD;
            case INTERRUPTED, HALF_ABORTED -> TextStyle.WARNING;
            case FAILED, DAMAGED -> TextStyle.BAD;
            case ABORTED -> TextStyle.PLAIN;
        };
    }

    private static TextStyle style(StepPhase stepPhase) {
        return switch (stepPhase) {
            case DONE -> TextStyle.GOOD;
            case INTENDED -> TextStyle.WARNING;
            case FAILED, NOT_UNDONE -> TextStyle.BAD;
            case PENDING, UNDONE -> TextStyle.PLAIN;
        };
    }
}
