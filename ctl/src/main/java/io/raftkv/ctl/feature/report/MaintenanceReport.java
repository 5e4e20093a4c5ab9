package io.raftkv.ctl.feature.report;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.TextStyle;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of the maintenance checklist.
 *
 * @param cluster the context name
 * @param due the number of items that are due
 * @param incomplete whether a source that should have responded failed
 */
record MaintenanceReport(
        String cluster, String since, String until, long due, boolean incomplete, List<ChecklistResult> items) {
    private static final int INDENT = 9;

    /**
     * Runs all checks.
     *
     * @param options the options to append to suggested commands, each with a leading space
     */
    static MaintenanceReport of(ReportData reportData, String options) {
        List<ChecklistResult> items = Stream.of(
                        new DailyChecks(reportData),
                        new WeeklyChecks(reportData),
                        new MonthlyChecks(reportData),
                        new QuarterlyChecks(reportData))
                .flatMap(checks -> checks.items().stream())
                .map(checklistResult -> checklistResult.withOptions(options))
                .toList();
        return new MaintenanceReport(
                reportData.status().name(),
                reportData.period().since().truncatedTo(ChronoUnit.SECONDS).toString(),
                reportData.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                items.stream()
                        .filter(checklistResult -> checklistResult.verdict() == ChecklistVerdict.DUE)
                        .count(),
                reportData.isIncomplete(),
                items);
    }

    ExitCode exitCode() {
        if (due > 0) {
            return ExitCode.UNHEALTHY;
        }
        return incomplete ? ExitCode.PARTIAL : ExitCode.OK;
    }

    List<ChecklistResult> itemsWith(ChecklistVerdict verdict) {
        return items.stream()
                .filter(checklistResult -> checklistResult.verdict() == verdict)
                .toList();
    }

    List<ChecklistResult> of(Cadence cadence) {
        return items.stream()
                .filter(checklistResult -> checklistResult.cadence() == cadence)
                .toList();
    }

    /** Returns the report's overall verdict. */
    ChecklistVerdict overallVerdict() {
        if (due > 0) {
            return ChecklistVerdict.DUE;
        }
        return itemsWith(ChecklistVerdict.UNKNOWN).isEmpty() ? ChecklistVerdict.GOOD : ChecklistVerdict.UNKNOWN;
    }

    String headline() {
        return switch (overallVerdict()) {
            case DUE -> ReportValueFormat.count(due, "item") + (due == 1 ? " is due" : " are due");
            case UNKNOWN -> "Nothing is due, but some checks are incomplete";
            default -> "Nothing is due";
        };
    }

    String period(ZoneId zone) {
        return ReportValueFormat.minute(Instant.parse(since), zone) + " to "
                + ReportValueFormat.minute(Instant.parse(until), zone) + " (" + zone.getId() + ")";
    }

    CommandReport report(ZoneId zone, OutputFormat format) {
        boolean markdown = format == OutputFormat.MARKDOWN;
        CommandReport report = CommandReport.of("MaintenanceReport", this)
                .names(itemsWith(ChecklistVerdict.DUE).stream()
                        .map(checklistResult -> checklistResult.id().toString())
                        .toList())
                .heading(1, "Maintenance report for " + cluster + ", " + period(zone));
        Map<String, String> gaps = new HashMap<>();
        for (Cadence cadence : Cadence.values()) {
            report.line().heading(2, cadence.title());
            of(cadence)
                    .forEach(
                            markdown
                                    ? checklistResult -> addSection(report, checklistResult)
                                    : checklistResult -> addLines(report, checklistResult, gaps));
        }
        String names = itemsWith(ChecklistVerdict.DUE).stream()
                .map(ChecklistResult::title)
                .collect(Collectors.joining(", "));
        return report.line().wrappedLine(0, Cell.of(headline(), style(overallVerdict())), due > 0 ? ": " + names : "");
    }

    /** @param gaps the title of the first item that had each gap */
    private static void addLines(CommandReport report, ChecklistResult checklistResult, Map<String, String> gaps) {
        String verdict = checklistResult.verdict() == ChecklistVerdict.DUE
                ? "DUE"
                : checklistResult.verdict().toString();
        report.wrappedLine(
                INDENT,
                Cell.of(verdict + " ".repeat(INDENT - verdict.length()), style(checklistResult.verdict())),
                Cell.of(checklistResult.title(), TextStyle.STRONG),
                checklistResult.figure() == null ? "" : ": " + checklistResult.figure());
        details(checklistResult, gaps, (label, text) -> {
            Cell start = Cell.of(" ".repeat(INDENT) + label, TextStyle.FAINT);
            if (text.startsWith("raftkvctl ")) {
                report.line(start, text); // not wrapped, so that it can be copied
            } else {
                report.wrappedLine(INDENT + 2, start, text);
            }
        });
    }

    private static void addSection(CommandReport report, ChecklistResult checklistResult) {
        report.heading(3, checklistResult.title() + ": " + checklistResult.verdict());
        if (checklistResult.figure() != null) {
            report.item(checklistResult.figure());
        }
        details(checklistResult, new HashMap<>(), (label, text) -> report.item(label.equals("- ") ? "" : label, text));
    }

    private static void details(
            ChecklistResult checklistResult, Map<String, String> gaps, BiConsumer<String, String> line) {
        if (checklistResult.trend() != null) {
            line.accept("trend: ", checklistResult.trend());
        }
        if (checklistResult.next() != null) {
            line.accept("next: ", checklistResult.next());
        }
        checklistResult.reasons().forEach(reason -> line.accept("- ", reason));
        checklistResult.notSeen().stream()
                .map(gap -> gaps.putIfAbsent(gap, checklistResult.title()) == null ? gap : "see " + gaps.get(gap))
                .distinct()
                .forEach(gap -> line.accept("not checked: ", gap));
        checklistResult.actions().forEach(action -> line.accept("try: ", action));
        if (checklistResult.needsRunbook()) {
            line.accept("more: ", command("raftkvctl runbook show %s", checklistResult.page()));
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
