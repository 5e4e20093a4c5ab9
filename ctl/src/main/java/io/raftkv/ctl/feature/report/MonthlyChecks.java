package io.raftkv.ctl.feature.report;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.service.audit.MassChange;
import io.raftkv.ctl.service.history.CapacityForecast;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the monthly checks: audit logs, tokens, documentation, drills and capacity. */
final class MonthlyChecks extends MaintenanceChecks {
    /** The {@code AuthFailures} alert fires at one failure per second for ten minutes. */
    private static final int HOURLY_DENIAL_THRESHOLD = 600;
    /** Matches the threshold of the {@code TokenExpiresSoon} alert. */
    private static final Duration TOKEN_NOTICE = Duration.ofDays(14);
    /** The default token TTL. */
    private static final Duration SECRET_AGE_MAX = Duration.ofDays(366);
    /** Matches the threshold of the {@code DrillTooOld} alert. */
    private static final Duration DRILL_AGE_MAX = Duration.ofDays(35);

    private static final Duration PLANNING_HORIZON = Duration.ofDays(180);

    MonthlyChecks(ReportData reportData) {
        super(reportData);
    }

    @Override
    List<ChecklistResult> items() {
        return List.of(
                check(ChecklistItem.AUDIT, this::audit),
                check(ChecklistItem.TOKENS, this::tokens),
                check(ChecklistItem.DOCS, this::docs),
                check(ChecklistItem.RESTORE, this::restore),
                check(ChecklistItem.CAPACITY, this::capacity));
    }

    private void audit(ChecklistResultBuilder item) {
        item.unchecked(reportData.requests().gaps());
        item.unchecked(reportData.lostRecords());
        if (reportData.requests().isBlind()) {
            return;
        }
        List<ReportedAuditEntry> done = reportData.requests().found().stream()
                .filter(ReportedAuditEntry::succeeded)
                .toList();
        List<ReportedAuditEntry> recent = since(done, reportData.period().since());
        item.summary(ReportValueFormat.count(recent.size(), "administrative request")
                + (recent.isEmpty()
                        ? ""
                        : " by " + ReportValueFormat.byFrequency(recent.stream().map(ReportedAuditEntry::who))));
        addTrend(
                item,
                "administrative request",
                done.stream().map(ReportedAuditEntry::time).toList());
        List<ReportedAuditEntry> denied = reportData.requests().found().stream()
                .filter(each -> each.denials() > 0)
                .toList();
        List<ReportedAuditEntry> recentlyDenied =
                since(denied, reportData.period().since());
        // The counters also include the denied data requests, which are not audited.
        long denials = Math.max(
                recentlyDenied.stream().mapToLong(ReportedAuditEntry::denials).sum(),
                reportData.current().sum(List.of(HistoryMetric.DENIALS)));
        item.summary(ReportValueFormat.count(denials, "request") + " denied"
                + (recentlyDenied.isEmpty() ? "" : ", from " + addresses(recentlyDenied)));
        String list = command(
                "raftkvctl audit list --since %s",
                lookbackStart(ChecklistItem.AUDIT).truncatedTo(ChronoUnit.SECONDS));
        since(denied, lookbackStart(ChecklistItem.AUDIT)).stream()
                .collect(Collectors.groupingBy(
                        each -> HistoryResolution.HOUR.startOf(each.time()), TreeMap::new, Collectors.toList()))
                .descendingMap()
                .entrySet()
                .stream()
                .filter(hour -> hour.getValue().stream()
                                .mapToLong(ReportedAuditEntry::denials)
                                .sum()
                        >= HOURLY_DENIAL_THRESHOLD)
                .findFirst()
                .ifPresent(hour -> reportEvent(
                        item,
                        hour.getValue().stream()
                                .map(ReportedAuditEntry::time)
                                .max(Comparator.naturalOrder())
                                .orElseThrow(),
                        "many requests from " + addresses(hour.getValue()) + " were denied in the hour starting "
                                + reportData.minute(hour.getKey()),
                        list));
        reportAggregatedRequests(item);
        Set<String> known = done.stream()
                .filter(each -> each.time().isBefore(reportData.period().since()))
                .map(ReportedAuditEntry::who)
                .collect(Collectors.toSet());
        List<String> unknown = recent.stream()
                .map(ReportedAuditEntry::who)
                .filter(identity -> !known.contains(identity))
                .distinct()
                .toList();
        if (!known.isEmpty() && !unknown.isEmpty()) {
            item.note("new identities in this period: " + ReportValueFormat.truncatedList(unknown), list);
        }
    }

    private void reportAggregatedRequests(ChecklistResultBuilder item) {
        AggregatedRequests aggregated = reportData.aggregatedRequests();
        if (!aggregated.backupClients().isEmpty()) {
            item.summary(
                    "repeated incremental backups by " + ReportValueFormat.truncatedList(aggregated.backupClients()));
        }
        aggregated.massChanges().stream()
                .filter(sync -> sync.isPruning()
                        && reportData.period().contains(sync.totals().first()))
                .forEach(sync -> item.note(sync.describe() + " on "
                        + reportData.minute(sync.totals().first())));
        reportLargest(item, burst -> burst.isDeletion() && !burst.isPruning(), "mass deletion");
        reportLargest(item, Predicate.not(MassChange::isDeletion), "mass overwrite");
    }

    private void reportLargest(ChecklistResultBuilder item, Predicate<MassChange> kind, String noun) {
        List<MassChange> bursts = reportData.aggregatedRequests().massChanges().stream()
                .filter(kind)
                .filter(burst -> reportData.period().contains(burst.totals().first())
                        && burst.totals().changes() >= MassChange.LARGE_KEYS_MIN
                        && !burst.isSteady())
                .toList();
        bursts.stream()
                .max(Comparator.comparingLong(burst -> burst.totals().changes()))
                .ifPresent(largest -> item.note(
                        largest.describe() + " on "
                                + reportData.minute(largest.totals().first())
                                + (bursts.size() == 1
                                        ? ""
                                        : ", the largest of " + ReportValueFormat.count(bursts.size(), noun)),
                        timelineCommand(largest.totals().first())));
    }

    private static List<ReportedAuditEntry> since(List<ReportedAuditEntry> requests, Instant time) {
        return requests.stream().filter(each -> !each.time().isBefore(time)).toList();
    }

    private static String addresses(List<ReportedAuditEntry> requests) {
        return ReportValueFormat.truncatedList(
                requests.stream().map(ReportedAuditEntry::address).distinct().toList());
    }

    private void tokens(ChecklistResultBuilder item) {
        item.unchecked(reportData.tokens().gaps());
        if (reportData.tokens().isBlind()) {
            return;
        }
        List<TokenUsageSummary> tokens = reportData.tokens().found();
        item.summary(ReportValueFormat.count(tokens.size(), "token"));
        tokens.stream().min(Comparator.comparing(TokenUsageSummary::renewed)).ifPresent(oldest -> {
            item.summary("the oldest secret (" + oldest.name() + ") was issued " + reportData.ago(oldest.renewed()));
            item.trend(ReportValueFormat.count(
                            tokens.stream()
                                    .map(TokenUsageSummary::renewed)
                                    .filter(reportData.period()::contains)
                                    .count(),
                            "secret")
                    + " issued in this period");
        });
        Predicate<TokenUsageSummary> expired =
                token -> token.end().filter(reportData.now()::isAfter).isPresent();
        Predicate<TokenUsageSummary> expiring = expired.negate()
                .and(token -> token.end()
                        .filter(reportData.now().plus(TOKEN_NOTICE)::isAfter)
                        .isPresent());
        // A token that was issued for only a few days is meant to expire.
        Predicate<TokenUsageSummary> longLived = token ->
                token.end().filter(token.renewed().plus(TOKEN_NOTICE)::isAfter).isEmpty();
        Predicate<TokenUsageSummary> old = expired.negate()
                .and(token -> !token.forBackups()
                        && token.renewed().plus(SECRET_AGE_MAX).isBefore(reportData.now()));
        String rotate = "raftkvctl token rotate NAME";
        names(expiring.and(longLived).and(TokenUsageSummary::used))
                .ifPresent(names -> item.due("in use and expiring within two weeks: " + names, rotate));
        names(old).ifPresent(names -> item.due("not rotated for more than a year: " + names, rotate));
        names(expiring.and(longLived).and(token -> !token.used()))
                .ifPresent(names ->
                        item.note("expiring within two weeks, with no recorded use: " + names, "raftkvctl token list"));
        names(expired).ifPresent(names -> item.note("expired: " + names, "raftkvctl token revoke NAME"));
    }

    private Optional<String> names(Predicate<TokenUsageSummary> filter) {
        List<String> names = reportData.tokens().found().stream()
                .filter(filter)
                .map(TokenUsageSummary::name)
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(ReportValueFormat.truncatedList(names));
    }

    private void docs(ChecklistResultBuilder item) {
        item.unchecked(reportData.histories().gaps());
        item.unchecked(reportData.requests().gaps());
        item.unchecked(reportData.commands().gaps());
        List<MaintenanceCause> changes =
                new ArrayList<>(reportData.aggregatedRequests().membershipChanges());
        reportData
                .events(ReportEventKind.UPGRADE, Instant.EPOCH)
                .forEach(each -> changes.add(new MaintenanceCause(each.time(), "a node's version changed")));
        reportData.commands().found().stream()
                .filter(completedCommand ->
                        completedCommand.ours() && CompletedCommand.CHANGES.contains(completedCommand.name()))
                .forEach(completedCommand ->
                        changes.add(new MaintenanceCause(completedCommand.time(), completedCommand.name())));
        scheduleTriggered(item, "cluster change", changes, "update your cluster documentation");
    }

    private void restore(ChecklistResultBuilder item) {
        Optional<ClusterBackupSummary> first = reportData.repositories().found().stream()
                .filter(clusterBackupSummary -> !clusterBackupSummary.copy())
                .findFirst();
        if (first.isEmpty()) {
            item.unchecked(reportData.repositories().gaps());
            return;
        }
        ClusterBackupSummary clusterBackupSummary = first.get();
        String drill = "raftkvctl backup drill" + clusterBackupSummary.option();
        item.summary(clusterBackupSummary
                .goodDrill()
                .map(time -> "the last successful drill was " + reportData.ago(time))
                .orElse("no successful drill recorded"));
        item.summary((clusterBackupSummary.scheduled().drills() ? "scheduled" : "not scheduled") + " on this machine");
        Instant next = clusterBackupSummary
                .goodDrill()
                .orElse(reportData.clusterStart())
                .plus(DRILL_AGE_MAX);
        if (clusterBackupSummary
                .failedDrill()
                .filter(clusterBackupSummary.goodDrill().orElse(Instant.EPOCH)::isBefore)
                .isPresent()) {
            item.due(
                    "the drill on "
                            + reportData.day(clusterBackupSummary.failedDrill().get()) + " failed",
                    "raftkvctl backup status" + clusterBackupSummary.option(),
                    drill);
        } else if (next.isBefore(reportData.now())) {
            item.due("a drill has been due since " + reportData.day(next), drill);
        } else if (clusterBackupSummary.goodDrill().isEmpty()) {
            item.next("run " + drill + " (due " + reportData.day(next) + ")");
            item.later();
        }
    }

    private void capacity(ChecklistResultBuilder item) {
        if (!hasHistory(item)) {
            return;
        }
        ClusterMetricsHistory current = reportData.current();
        item.summary(ReportValueFormat.count(
                        current.highest(HistoryMetric.KEYS).lastEntry().getValue(), "key") + " with "
                + ReportValueFormat.bytes(
                        current.highest(HistoryMetric.DATA_BYTES).lastEntry().getValue()) + " of data");
        current.changePerWeek(HistoryMetric.KEYS).ifPresent(keys -> {
            long bytes = current.changePerWeek(HistoryMetric.DATA_BYTES).orElseThrow();
            item.trend((keys < 0 ? "" : "+") + ReportValueFormat.number(keys) + " keys and " + (bytes < 0 ? "" : "+")
                    + ReportValueFormat.bytes(bytes) + " per week");
        });
        SortedMap<String, CapacityForecast> memory = new TreeMap<>();
        reportData
                .histories()
                .found()
                .forEach(nodeHistory -> memory.put(nodeHistory.id(), CapacityForecast.ofMemory(nodeHistory.samples())));
        forecast(item, "disk", reportData.diskForecasts());
        forecast(item, "memory", memory);
    }

    private void forecast(ChecklistResultBuilder item, String resource, SortedMap<String, CapacityForecast> nodes) {
        List<String> young = nodes.keySet().stream()
                .filter(id -> nodes.get(id) instanceof CapacityForecast.TooFewDays)
                .toList();
        if (!young.isEmpty()) {
            item.unchecked(List.of(String.join(", ", young) + ": a forecast requires " + CapacityForecast.DAYS_NEEDED
                    + " days of history"));
        }
        Optional<Map.Entry<String, CapacityForecast.Full>> first = nodes.entrySet().stream()
                .flatMap(node -> node.getValue() instanceof CapacityForecast.Full full
                        ? Stream.of(Map.entry(node.getKey(), full))
                        : Stream.empty())
                .min(Comparator.comparing(node -> node.getValue().likely()));
        if (first.isEmpty()) {
            if (young.size() < nodes.size()) {
                item.summary("no node's " + resource + " is filling up");
            }
            return;
        }
        CapacityForecast.Full full = first.get().getValue();
        String message = "the " + resource + " of " + first.get().getKey() + " " + full.describe(reportData.zone());
        if (full.isSoon(reportData.now())) {
            item.due(message);
        } else if (full.likely().isBefore(reportData.now().plus(PLANNING_HORIZON))) {
            item.note(message);
        } else {
            item.summary(message);
        }
    }
}
