package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.host.ContainerAdvice;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.service.history.FindingStartTimeEstimator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Adds findings to a report's text. Each remedy is printed once, with one step per line. */
public final class FindingPrinter {
    private static final int INDENT = 5;
    private static final String TRY = "     try: ";

    private final CommandReport report;
    private final Set<Remedy> printedRemedies = new HashSet<>();

    public FindingPrinter(CommandReport report) {
        this.report = report;
    }

    /** @param meaning the finding's impact, or {@code null} */
    public void print(ClusterFinding finding, String meaning) {
        report.wrappedLine(
                INDENT,
                finding.isFailure() ? Cell.of("FAIL ", TextStyle.BAD) : Cell.of("WARN ", TextStyle.WARNING),
                finding.code(),
                finding.node() == null ? "" : " " + finding.node(),
                ": ",
                finding.evidence());
        FindingStartTimeEstimator.format(finding)
                .filter(since -> !finding.evidence().contains(since))
                .ifPresent(since -> report.line(Cell.of("     since: ", TextStyle.FAINT), since));
        if (meaning != null) {
            report.wrappedLine(INDENT, "     " + meaning);
        }
        if (finding.advice() != null && printedRemedies.add(finding.advice())) {
            List<String> lines = finding.advice().lines();
            report.line(Cell.of(TRY, TextStyle.FAINT), lines.get(0));
            lines.stream().skip(1).forEach(line -> report.line(" ".repeat(TRY.length()), line));
        }
    }

    /** Points to the container runbook once, if any printed remedy needs host access that the context lacks. */
    public void printContainerAdvice(Context context) {
        if (!context.hasHostAccess() && printedRemedies.stream().anyMatch(Remedy::assumesHosts)) {
            report.line(Cell.of("NOTE ", TextStyle.STRONG), ContainerAdvice.TEXT);
        }
    }
}
