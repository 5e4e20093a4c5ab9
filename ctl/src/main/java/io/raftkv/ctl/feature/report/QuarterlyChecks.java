package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.base.client.CertificateExpiryThreshold;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The four tasks that need a person, each with what the cluster can contribute. */
final class QuarterlyChecks extends MaintenanceChecks {
    QuarterlyChecks(ReportData facts) {
        super(facts);
    }

    @Override
    List<ChecklistResult> items() {
        return List.of(security(), performance(), recovery(), runbooks());
    }

    private ChecklistResult security() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.SECURITY);
        item.notSeen(facts.guards().gaps());
        item.notSeen(facts.tokens().gaps());
        List<String> open = nodes(protection -> protection.tokens() != SecurityStage.CLOSED);
        List<String> plain = nodes(protection -> protection.http() != SecurityStage.CLOSED
                || (protection.raft() != null && protection.raft() != SecurityStage.CLOSED));
        if (!open.isEmpty()) {
            item.note(
                    "authentication is not required on " + MaintenanceReportFormat.some(open),
                    "raftkvctl access enable");
        }
        if (!plain.isEmpty()) {
            item.note(
                    "plaintext connections are accepted on " + MaintenanceReportFormat.some(plain),
                    "raftkvctl access enable");
        }
        if (open.isEmpty() && plain.isEmpty() && !facts.guards().isBlind()) {
            item.figure("TLS and authentication are required");
        }
        List<String> admins = facts.tokens().found().stream()
                .filter(token -> token.admin()
                        && token.end().filter(facts.now()::isAfter).isEmpty())
                .map(TokenUsageSummary::name)
                .toList();
        if (!admins.isEmpty()) {
            item.figure("administrators: " + MaintenanceReportFormat.some(admins));
        }
        facts.guards().found().stream()
                .flatMap(guard -> guard.certificates().stream().map(expiry -> Map.entry(guard.node(), expiry)))
                .min(Map.Entry.comparingByValue(mostUrgentFirst()))
                .ifPresent(first -> certificate(item, first.getKey(), first.getValue()));
        recurring(
                item,
                lastDone(item, Optional.empty()),
                "check who has access, and whether they still need it",
                "raftkvctl token list");
        return item.item();
    }

    private List<String> nodes(Predicate<SecurityMode> wanted) {
        return facts.guards().found().stream()
                .filter(guard -> wanted.test(guard.protection()))
                .map(NodeSecuritySummary::node)
                .toList();
    }

    /** A fresh short-lived certificate must not hide a long-lived one that is due. */
    private Comparator<CertificateExpiry> mostUrgentFirst() {
        return Comparator.comparing(
                        (CertificateExpiry each) -> !each.isWithin(CertificateExpiryThreshold.WARNING, facts.now()))
                .thenComparing(each -> !each.isWithin(CertificateExpiryThreshold.NOTICE, facts.now()))
                .thenComparing(CertificateExpiry::notAfter);
    }

    private void certificate(ChecklistResultBuilder item, String node, CertificateExpiry expiry) {
        Instant end = expiry.notAfter();
        String words = "the certificate of " + node + (end.isBefore(facts.now()) ? " expired on " : " expires on ")
                + facts.day(end);
        if (expiry.isWithin(CertificateExpiryThreshold.WARNING, facts.now())) {
            item.due(words, "raftkvctl tls renew");
        } else if (expiry.isWithin(CertificateExpiryThreshold.NOTICE, facts.now())) {
            item.note(words, "raftkvctl tls renew");
        } else {
            item.figure("certificates are valid until " + facts.day(end));
        }
    }

    private ChecklistResult performance() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.PERFORMANCE);
        if (hasHistory(item)) {
            ClusterMetricsHistory current = facts.current();
            long busiest = busiest(current);
            item.figure(MaintenanceReportFormat.count(busiest, "request") + " in the busiest " + current.step());
            facts.before()
                    .ifPresent(before -> item.trend("requests in the busiest " + current.step() + " "
                            + MaintenanceReportFormat.change(busiest(before), busiest)));
            current.peak(HistoryMetric.CPU_PERCENT)
                    .ifPresent(peak -> item.figure("peak agent CPU usage " + peak.getValue() + "% of one core"));
        }
        Optional<Instant> measured = last(item, run -> run.ours() && CompletedCommand.BENCHMARKS.contains(run.name()));
        measured.ifPresent(time -> item.figure("last benchmark on " + facts.day(time)));
        recurring(
                item,
                lastDone(item, measured),
                "benchmark the cluster and compare the result with its peak load",
                "raftkvctl bench run");
        return item.item();
    }

    private static long busiest(ClusterMetricsHistory history) {
        return history.sums(ClusterMetricsHistory.REQUESTS).values().stream()
                .max(Comparator.naturalOrder())
                .orElse(0L);
    }

    /** Nobody rehearses on the cluster itself, so any cluster counts. */
    private ChecklistResult recovery() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.RECOVERY);
        Optional<Instant> rehearsed = last(item, run -> CompletedCommand.RECOVERIES.contains(run.name()));
        item.figure(rehearsed
                .map(time -> "the last restore or quorum recovery from this machine was on " + facts.day(time))
                .orElse("no restore or quorum recovery has been run from this machine"));
        recurring(item, lastDone(item, rehearsed), "rehearse a cluster restore, for example in a playground");
        return item.item();
    }

    private Optional<Instant> last(ChecklistResultBuilder item, Predicate<CompletedCommand> wanted) {
        item.notSeen(facts.commands().gaps());
        return facts.commands().found().stream()
                .filter(wanted)
                .map(CompletedCommand::time)
                .max(Comparator.naturalOrder());
    }

    private ChecklistResult runbooks() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.RUNBOOKS);
        item.notSeen(facts.pasts().gaps());
        List<TaskTrigger> incidents = facts.happenings(Instant.EPOCH).stream()
                .filter(ReportEvent::isTrouble)
                .map(each -> new TaskTrigger(each.time(), each.words()))
                .toList();
        afterCauses(item, "incident", incidents, "update your runbooks with the lessons learned");
        compare(item, "incident", incidents.stream().map(TaskTrigger::time).toList());
        return item.item();
    }
}
