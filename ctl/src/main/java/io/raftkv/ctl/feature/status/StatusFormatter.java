package io.raftkv.ctl.feature.status;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.ZoneTolerance;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.service.diagnosis.ClusterNote;
import io.raftkv.ctl.service.diagnosis.DiagnosedFinding;
import io.raftkv.ctl.service.diagnosis.FindingPrinter;
import io.raftkv.ctl.service.diagnosis.FindingRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Formats a cluster's status for output. */
final class StatusFormatter {
    private static final int INDENT = 5;

    private StatusFormatter() {}

    private record StatusView(
            @JsonUnwrapped ClusterStatus status,
            List<ClusterFinding> reminders,
            List<ClusterNote> notes,
            ZoneTolerance zoneTolerance) {}

    /** Returns the status screen: a headline, one row per node, and any problems. */
    static CommandReport status(
            Context context,
            ClusterStatus status,
            List<DiagnosedFinding> diagnosis,
            List<ClusterFinding> reminders,
            List<ClusterNote> notes) {
        Optional<ZoneTolerance> zones = ZoneTolerance.current(status);
        CommandReport report = CommandReport.of(
                        "ClusterStatus",
                        new StatusView(diagnosed(status, diagnosis), reminders, notes, zones.orElse(null)))
                .wrappedLine(
                        "CLUSTER ".length(),
                        Cell.of("CLUSTER ", TextStyle.STRONG),
                        Cell.of(status.name(), TextStyle.STRONG),
                        status.clusterId() == null ? "" : " (" + shortId(status.clusterId()) + ")",
                        "  ",
                        Cell.of(status.verdict(), style(status.verdict())),
                        "  voters " + (status.voters() == 0 ? "unknown" : status.voters()),
                        "  " + tolerance(status),
                        status.term() == null ? "" : "  term " + status.term());
        zones.ifPresent(each -> report.wrappedLine(
                "CLUSTER ".length(), Cell.of("ZONES   ", TextStyle.STRONG), "the cluster " + each.describe()));
        report.table(nodes(status));
        addFindings(context, report, diagnosis, reminders);
        notes.forEach(note -> note.addTo(report));
        status.nodes().forEach(node -> report.name(node.id()));
        return report;
    }

    /** Returns the health verdict and the findings behind it. */
    static CommandReport health(Context context, ClusterStatus status, List<DiagnosedFinding> diagnosis) {
        CommandReport report = CommandReport.of("ClusterHealth", diagnosed(status, diagnosis))
                .wrappedLine(
                        INDENT,
                        Cell.of(status.verdict(), style(status.verdict())),
                        "  ",
                        status.name(),
                        "  " + countUp(status) + " of " + status.nodes().size() + " nodes up",
                        "  " + tolerance(status),
                        "  leader " + (status.leader().isEmpty() ? "none" : status.leader()))
                .name(status.verdict().name());
        addFindings(context, report, diagnosis, List.of());
        ClusterNote.outdatedContext(status).ifPresent(note -> note.addTo(report));
        return report;
    }

    private static ClusterStatus diagnosed(ClusterStatus status, List<DiagnosedFinding> diagnosis) {
        return status.withFindings(
                diagnosis.stream().map(DiagnosedFinding::finding).toList());
    }

    private static void addFindings(
            Context context, CommandReport report, List<DiagnosedFinding> diagnosis, List<ClusterFinding> reminders) {
        FindingPrinter printer = new FindingPrinter(report);
        diagnosis.stream()
                .filter(each -> each.role() != FindingRole.SYMPTOM)
                .forEach(each -> printer.print(each.finding(), null));
        reminders.forEach(reminder -> printer.print(reminder, null));
        printer.printContainerAdvice(context);
    }

    private static String tolerance(ClusterStatus status) {
        if (status.voters() == 0) {
            return "fault tolerance unknown";
        }
        if (status.tolerates() < 0) {
            return "needs " + -status.tolerates() + " more for quorum";
        }
        if (!status.hasLeader()) {
            return status.leader().isEmpty()
                    ? "no quorum is connected, or it is electing"
                    : "leader " + status.leader() + " unconfirmed";
        }
        return "tolerates " + status.tolerates() + (status.tolerates() == 1 ? " failure" : " failures");
    }

    private static long countUp(ClusterStatus status) {
        return status.nodes().stream().filter(NodeStatus::isUp).count();
    }

    private static String shortId(String clusterId) {
        return clusterId.length() <= 4 ? clusterId : clusterId.substring(0, 4) + "…";
    }

    private static Table nodes(ClusterStatus status) {
        Map<String, String> zones = status.placementOrDefault().zones();
        Table table = Table.of(
                Column.left("NODE"),
                Column.left("ROLE"),
                Column.left("STATE"),
                Column.left("VERSION"),
                Column.right("APPLIED"),
                Column.right("LAG"),
                Column.right("WAL"),
                Column.right("DISK"),
                Column.right("UPTIME"),
                Column.right("KEYS").wide(),
                Column.right("SEGMENTS").wide(),
                Column.right("SNAPSHOT").wide(),
                Column.left("SUFFRAGE").wide(),
                Column.left("RAFT").wide(),
                Column.left("HTTP").wide(),
                zones.isEmpty() ? Column.left("ZONE").wide() : Column.left("ZONE"));
        for (NodeStatus node : status.nodes()) {
            boolean isLeader = node.id().equals(status.leader());
            table.row(
                    Cell.of(node.id(), isLeader ? TextStyle.STRONG : TextStyle.PLAIN),
                    status.displayRole(node.id(), node.role()),
                    Cell.of(node.state(), style(node.state())),
                    node.version(),
                    node.appliedIndex(),
                    isLeader || !node.isUp() || node.lag() == null ? "-" : node.lag(),
                    node.walBytes() == null ? null : HumanSize.format(node.walBytes()),
                    node.diskUsedPercent() == null ? null : node.diskUsedPercent() + "%",
                    node.uptimeSeconds() == null
                            ? null
                            : HumanDuration.format(Duration.ofSeconds(node.uptimeSeconds())),
                    node.keyCount(),
                    node.walSegments(),
                    node.snapshotIndex(),
                    node.suffrage(),
                    node.address(),
                    node.http(),
                    zones.get(node.id()));
        }
        return table.withOptionalColumns("WAL", "APPLIED", "UPTIME", "VERSION", "DISK", "LAG");
    }

    private static TextStyle style(ClusterVerdict verdict) {
        return switch (verdict) {
            case HEALTHY -> TextStyle.GOOD;
            case DEGRADED -> TextStyle.WARNING;
            case UNAVAILABLE, UNREACHABLE -> TextStyle.BAD;
        };
    }

    static TextStyle style(String state) {
        return switch (state) {
            case "up" -> TextStyle.GOOD;
            case "down" -> TextStyle.BAD;
            default -> TextStyle.WARNING;
        };
    }
}
