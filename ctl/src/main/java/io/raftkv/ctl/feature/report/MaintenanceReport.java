package io.raftkv.ctl.feature.report;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.TextStyle;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The lists, gone through.
 *
 * @param cluster name of the context
 * @param due how many items are
 * @param incomplete whether a source that should have answered did not
 */
record MaintenanceReport(
        String cluster, String since, String until, long due, boolean incomplete, List<ChecklistResult> items) {
    private static final int INDENT = 9;

    /** @param options that the reader has to add to a command, each with a blank before it */
    static MaintenanceReport of(ReportData facts, String options) {
        List<ChecklistResult> items = Stream.of(
                        new DailyChecks(facts),
                        new WeeklyChecks(facts),
                        new MonthlyChecks(facts),
                        new QuarterlyChecks(facts))
                .flatMap(checks -> checks.items().stream())
                .map(item -> item.withOptions(options))
                .toList();
        return new MaintenanceReport(
                facts.status().name(),
                facts.period().since().truncatedTo(ChronoUnit.SECONDS).toString(),
                facts.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                items.stream()
                        .filter(item -> item.verdict() == ChecklistVerdict.DUE)
                        .count(),
                facts.isIncomplete(),
                items);
    }

    ExitCode exitCode() {
        if (due > 0) {
            return ExitCode.UNHEALTHY;
        }
        return incomplete ? ExitCode.PARTIAL : ExitCode.OK;
    }

    List<ChecklistResult> with(ChecklistVerdict verdict) {
        return items.stream().filter(item -> item.verdict() == verdict).toList();
    }

    List<ChecklistResult> of(Cadence cadence) {
        return items.stream().filter(item -> item.cadence() == cadence).toList();
    }

    /** The most urgent verdict that matters for the whole. */
    ChecklistVerdict tone() {
        if (due > 0) {
            return ChecklistVerdict.DUE;
        }
        return with(ChecklistVerdict.UNKNOWN).isEmpty() ? ChecklistVerdict.GOOD : ChecklistVerdict.UNKNOWN;
    }

    String headline() {
        return switch (tone()) {
            case DUE -> MaintenanceReportFormat.count(due, "item") + (due == 1 ? " is due" : " are due");
            case UNKNOWN -> "Nothing is due, but some checks are incomplete";
            default -> "Nothing is due";
        };
    }

    String period(ZoneId zone) {
        return MaintenanceReportFormat.minute(Instant.parse(since), zone) + " to "
                + MaintenanceReportFormat.minute(Instant.parse(until), zone) + " (" + zone.getId() + ")";
    }

    CommandReport report(ZoneId zone, OutputFormat format) {
        boolean markdown = format == OutputFormat.MARKDOWN;
        CommandReport report = CommandReport.of("MaintenanceReport", this)
                .names(with(ChecklistVerdict.DUE).stream()
                        .map(item -> item.id().toString())
                        .toList())
                .heading(1, "Maintenance report for " + cluster + ", " + period(zone));
        for (Cadence cadence : Cadence.values()) {
            report.line().heading(2, cadence.title());
            of(cadence).forEach(markdown ? item -> addSection(report, item) : item -> addLines(report, item));
        }
        String names =
                with(ChecklistVerdict.DUE).stream().map(ChecklistResult::title).collect(Collectors.joining(", "));
        return report.line().sentence(0, Cell.of(headline(), style(tone())), due > 0 ? ": " + names : "");
    }

    private static void addLines(CommandReport report, ChecklistResult item) {
        String verdict =
                item.verdict() == ChecklistVerdict.DUE ? "DUE" : item.verdict().toString();
        report.sentence(
                INDENT,
                Cell.of(verdict + " ".repeat(INDENT - verdict.length()), style(item.verdict())),
                Cell.of(item.title(), TextStyle.STRONG),
                item.figure() == null ? "" : ": " + item.figure());
        details(item, (label, text) -> {
            Cell start = Cell.of(" ".repeat(INDENT) + label, TextStyle.FAINT);
            if (text.startsWith("raftkvctl ")) {
                report.line(start, text); // to be copied whole
            } else {
                report.sentence(INDENT + 2, start, text);
            }
        });
    }

    private static void addSection(CommandReport report, ChecklistResult item) {
        report.heading(3, item.title() + ": " + item.verdict());
        if (item.figure() != null) {
            report.item(item.figure());
        }
        details(item, (label, text) -> report.item(label.equals("- ") ? "" : label, text));
    }

    private static void details(ChecklistResult item, BiConsumer<String, String> line) {
        if (item.trend() != null) {
            line.accept("trend: ", item.trend());
        }
        if (item.next() != null) {
            line.accept("next: ", item.next());
        }
        item.reasons().forEach(reason -> line.accept("- ", reason));
        item.notSeen().forEach(gap -> line.accept("not checked: ", gap));
        item.actions().forEach(action -> line.accept("try: ", action));
        if (item.needsPage()) {
            line.accept("more: ", "raftkvctl runbook show " + item.page());
        }
    }

    private static TextStyle style(ChecklistVerdict verdict) {
        return switch (verdict) {
            case DUE -> TextStyle.BAD;
            case UNKNOWN, NOTE -> TextStyle.WARNING;
            case LATER -> TextStyle.FAINT;
            case GOOD -> TextStyle.GOOD;
        };
    }
}
