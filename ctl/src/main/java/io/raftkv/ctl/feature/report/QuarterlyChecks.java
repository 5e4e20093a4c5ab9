package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.base.client.CertificateExpiryThreshold;
import io.raftkv.ctl.base.client.EtcdCertificateKind;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reports the four manual quarterly tasks, each with supporting data from the cluster. */
final class QuarterlyChecks extends MaintenanceChecks {
    QuarterlyChecks(ReportData reportData) {
        super(reportData);
    }

    @Override
    List<ChecklistResult> items() {
        return List.of(
                check(ChecklistItem.SECURITY, this::security),
                check(ChecklistItem.PERFORMANCE, this::performance),
                check(ChecklistItem.RECOVERY, this::recovery),
                check(ChecklistItem.RUNBOOKS, this::runbooks));
    }

    private void security(ChecklistResultBuilder item) {
        item.unchecked(reportData.security().gaps());
        item.unchecked(reportData.tokens().gaps());
        List<String> unauthenticated = nodes(securityMode -> securityMode.tokens() != SecurityStage.CLOSED);
        List<String> plaintext = nodes(securityMode -> securityMode.http() != SecurityStage.CLOSED
                || (securityMode.raft() != null && securityMode.raft() != SecurityStage.CLOSED));
        if (!unauthenticated.isEmpty()) {
            item.note(
                    "authentication is not required on " + ReportValueFormat.truncatedList(unauthenticated),
                    "raftkvctl access enable");
        }
        if (!plaintext.isEmpty()) {
            item.note(
                    "plaintext connections are accepted on " + ReportValueFormat.truncatedList(plaintext),
                    "raftkvctl access enable");
        }
        if (unauthenticated.isEmpty()
                && plaintext.isEmpty()
                && !reportData.security().isBlind()) {
            item.summary("TLS and authentication are required");
        }
        List<String> admins = reportData.tokens().found().stream()
                .filter(token -> token.admin()
                        && token.end().filter(reportData.now()::isAfter).isEmpty())
                .map(TokenUsageSummary::name)
                .toList();
        if (!admins.isEmpty()) {
            item.summary("administrators: " + ReportValueFormat.truncatedList(admins));
        }
        reportData.security().found().stream()
                .flatMap(nodeSecuritySummary -> nodeSecuritySummary.certificates().stream()
                        .map(expiry -> Map.entry(nodeSecuritySummary.node(), expiry)))
                .min(Map.Entry.comparingByValue(mostUrgentFirst()))
                .ifPresent(first -> certificate(item, first.getKey(), first.getValue()));
        scheduleRecurring(
                item,
                lastDone(item, Optional.empty()),
                "check who has access, and whether they still need it",
                "raftkvctl token list");
    }

    private List<String> nodes(Predicate<SecurityMode> filter) {
        return reportData.security().found().stream()
                .filter(nodeSecuritySummary -> filter.test(nodeSecuritySummary.protection()))
                .map(NodeSecuritySummary::node)
                .toList();
    }

    /**
     * Orders certificates by urgency, so that a fresh short-lived certificate does not hide a long-lived one that is
     * due.
     */
    private Comparator<CertificateExpiry> mostUrgentFirst() {
        return Comparator.comparing((CertificateExpiry each) ->
                        !each.isWithin(CertificateExpiryThreshold.WARNING, reportData.now()))
                .thenComparing(each -> !each.isWithin(CertificateExpiryThreshold.NOTICE, reportData.now()))
                .thenComparing(CertificateExpiry::notAfter);
    }

    private void certificate(ChecklistResultBuilder item, String node, CertificateExpiry expiry) {
        Instant end = expiry.notAfter();
        String remedy = expiry.etcdKind().map(EtcdCertificateKind::remedy).orElse("raftkvctl tls renew");
        String message = expiry.etcdKind().map(EtcdCertificateKind::description).orElse("the certificate of " + node)
                + (end.isBefore(reportData.now()) ? " expired on " : " expires on ")
                + reportData.day(end);
        if (expiry.isWithin(CertificateExpiryThreshold.WARNING, reportData.now())) {
            item.due(message, remedy);
        } else if (expiry.isWithin(CertificateExpiryThreshold.NOTICE, reportData.now())) {
            item.note(message, remedy);
        } else {
            item.summary("certificates are valid until " + reportData.day(end));
        }
    }

    private void performance(ChecklistResultBuilder item) {
        if (hasHistory(item)) {
            ClusterMetricsHistory current = reportData.current();
            long busiest = busiest(current);
            item.summary(ReportValueFormat.count(busiest, "request") + " in the busiest " + current.step());
            reportData
                    .previousPeriod()
                    .ifPresent(before -> item.trend("requests in the busiest " + current.step() + " "
                            + ReportValueFormat.change(busiest(before), busiest)));
            current.peak(HistoryMetric.CPU_PERCENT)
                    .ifPresent(peak -> item.summary("peak agent CPU usage " + peak.getValue() + "% of one core"));
        }
        Optional<Instant> measured = lastRun(
                item,
                completedCommand ->
                        completedCommand.ours() && CompletedCommand.BENCHMARKS.contains(completedCommand.name()));
        measured.ifPresent(time -> item.summary("last benchmark on " + reportData.day(time)));
        scheduleRecurring(
                item,
                lastDone(item, measured),
                "benchmark the cluster and compare the result with its peak load",
                "raftkvctl bench run");
    }

    private static long busiest(ClusterMetricsHistory history) {
        return history.sums(ClusterMetricsHistory.REQUESTS).values().stream()
                .max(Comparator.naturalOrder())
                .orElse(0L);
    }

    /**
     * Checks for a recovery rehearsal. Only other clusters count, because a recovery of this cluster is an incident.
     */
    private void recovery(ChecklistResultBuilder item) {
        Optional<Instant> rehearsed = lastRun(
                item,
                completedCommand ->
                        !completedCommand.ours() && CompletedCommand.RECOVERIES.contains(completedCommand.name()));
        item.summary(rehearsed
                .map(time -> "the last restore or quorum recovery of another cluster was on " + reportData.day(time))
                .orElse("no restore or quorum recovery has been rehearsed from this machine"));
        scheduleRecurring(item, lastDone(item, rehearsed), "rehearse a cluster restore, for example in a playground");
    }

    private Optional<Instant> lastRun(ChecklistResultBuilder item, Predicate<CompletedCommand> filter) {
        item.unchecked(reportData.commands().gaps());
        return reportData.commands().found().stream()
                .filter(filter)
                .map(CompletedCommand::time)
                .max(Comparator.naturalOrder());
    }

    private void runbooks(ChecklistResultBuilder item) {
        item.unchecked(reportData.histories().gaps());
        item.unchecked(reportData.lostRecords());
        List<MaintenanceCause> incidents = reportData.events(Instant.EPOCH).stream()
                .filter(ReportEvent::isTrouble)
                .map(each -> new MaintenanceCause(each.time(), each.words()))
                .collect(Collectors.toCollection(ArrayList::new));
        reportData.commands().found().stream()
                .filter(command -> command.ours()
                        && CompletedCommand.RECOVERIES.contains(command.name())
                        && !isRecordedByNodes(command))
                .forEach(command -> incidents.add(
                        new MaintenanceCause(command.time(), "the cluster was recovered with " + command.name())));
        scheduleTriggered(item, "incident", incidents, "update your runbooks with the lessons learned");
        addTrend(
                item, "incident", incidents.stream().map(MaintenanceCause::time).toList());
    }

    /** Returns whether the command belongs to an incident that the node history already contains. */
    private boolean isRecordedByNodes(CompletedCommand command) {
        return reportData.recoveries().stream()
                .anyMatch(time -> Duration.between(time, command.time()).abs().toHours() == 0);
    }
}
