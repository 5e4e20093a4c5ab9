package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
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

/** Audit trails, tokens, documentation, test restores and capacity. */
final class MonthlyChecks extends MaintenanceChecks {
    /** The alert {@code AuthFailures} takes one a second for ten minutes. */
    private static final int DENIALS_AN_HOUR = 600;
    /** As in the alert {@code TokenExpiresSoon}. */
    private static final Duration TOKEN_NOTICE = Duration.ofDays(14);
    /** What a token lives by default. */
    private static final Duration SECRET_AGE_MAX = Duration.ofDays(366);
    /** As in the alert {@code DrillTooOld}. */
    private static final Duration DRILL_AGE_MAX = Duration.ofDays(35);

    private static final Duration PLANNING = Duration.ofDays(180);
    private static final Map<String, String> MEMBERSHIP =
            Map.of("POST /cluster/join", "a node joined", "POST /cluster/remove", "a node was removed");

    MonthlyChecks(ReportData facts) {
        super(facts);
    }

    @Override
    List<ChecklistResult> items() {
        return List.of(audit(), tokens(), docs(), restore(), capacity());
    }

    private ChecklistResult audit() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.AUDIT);
        item.notSeen(facts.requests().gaps());
        if (facts.requests().isBlind()) {
            return item.item();
        }
        List<AuditLogRequest> done = facts.requests().found().stream()
                .filter(AuditLogRequest::succeeded)
                .toList();
        List<AuditLogRequest> lately = since(done, facts.period().since());
        item.figure(MaintenanceReportFormat.count(lately.size(), "administrative request")
                + (lately.isEmpty()
                        ? ""
                        : " by " + MaintenanceReportFormat.tally(lately.stream().map(AuditLogRequest::who))));
        compare(
                item,
                "administrative request",
                done.stream().map(AuditLogRequest::time).toList());
        List<AuditLogRequest> denied = facts.requests().found().stream()
                .filter(each -> each.denials() > 0)
                .toList();
        List<AuditLogRequest> deniedLately = since(denied, facts.period().since());
        item.figure(MaintenanceReportFormat.count(
                        deniedLately.stream()
                                .mapToLong(AuditLogRequest::denials)
                                .sum(),
                        "request")
                + " denied" + (deniedLately.isEmpty() ? "" : ", from " + addresses(deniedLately)));
        String list =
                "raftkvctl audit list --since " + lookBack(ChecklistItem.AUDIT).truncatedTo(ChronoUnit.SECONDS);
        since(denied, lookBack(ChecklistItem.AUDIT)).stream()
                .collect(Collectors.groupingBy(
                        each -> HistoryResolution.HOUR.startOf(each.time()), TreeMap::new, Collectors.toList()))
                .descendingMap()
                .entrySet()
                .stream()
                .filter(hour -> hour.getValue().stream()
                                .mapToLong(AuditLogRequest::denials)
                                .sum()
                        >= DENIALS_AN_HOUR)
                .findFirst()
                .ifPresent(hour -> happened(
                        item,
                        hour.getValue().stream()
                                .map(AuditLogRequest::time)
                                .max(Comparator.naturalOrder())
                                .orElseThrow(),
                        "many requests from " + addresses(hour.getValue()) + " were denied in the hour starting "
                                + facts.minute(hour.getKey()),
                        list));
        Set<String> known = done.stream()
                .filter(each -> each.time().isBefore(facts.period().since()))
                .map(AuditLogRequest::who)
                .collect(Collectors.toSet());
        List<String> unknown = lately.stream()
                .map(AuditLogRequest::who)
                .filter(who -> !known.contains(who))
                .distinct()
                .toList();
        if (!known.isEmpty() && !unknown.isEmpty()) {
            item.note("new identities in this period: " + MaintenanceReportFormat.some(unknown), list);
        }
        return item.item();
    }

    private static List<AuditLogRequest> since(List<AuditLogRequest> requests, Instant time) {
        return requests.stream().filter(each -> !each.time().isBefore(time)).toList();
    }

    private static String addresses(List<AuditLogRequest> requests) {
        return MaintenanceReportFormat.some(
                requests.stream().map(AuditLogRequest::address).distinct().toList());
    }

    private ChecklistResult tokens() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.TOKENS);
        item.notSeen(facts.tokens().gaps());
        if (facts.tokens().isBlind()) {
            return item.item();
        }
        List<TokenUsageSummary> tokens = facts.tokens().found();
        item.figure(MaintenanceReportFormat.count(tokens.size(), "token"));
        tokens.stream().min(Comparator.comparing(TokenUsageSummary::renewed)).ifPresent(oldest -> {
            item.figure("the oldest secret (" + oldest.name() + ") was issued " + facts.ago(oldest.renewed()));
            item.trend(MaintenanceReportFormat.count(
                            tokens.stream()
                                    .map(TokenUsageSummary::renewed)
                                    .filter(facts.period()::contains)
                                    .count(),
                            "secret")
                    + " issued in this period");
        });
        Predicate<TokenUsageSummary> ended =
                token -> token.end().filter(facts.now()::isAfter).isPresent();
        Predicate<TokenUsageSummary> ending = ended.negate()
                .and(token -> token.end()
                        .filter(facts.now().plus(TOKEN_NOTICE)::isAfter)
                        .isPresent());
        // One that was made for a few days is meant to end.
        Predicate<TokenUsageSummary> lasting = token ->
                token.end().filter(token.renewed().plus(TOKEN_NOTICE)::isAfter).isEmpty();
        Predicate<TokenUsageSummary> old = ended.negate()
                .and(token -> !token.forBackups()
                        && token.renewed().plus(SECRET_AGE_MAX).isBefore(facts.now()));
        String rotate = "raftkvctl token rotate NAME";
        names(ending.and(lasting).and(TokenUsageSummary::used))
                .ifPresent(names -> item.due("in use and expiring within two weeks: " + names, rotate));
        names(old).ifPresent(names -> item.due("not rotated for more than a year: " + names, rotate));
        names(ending.and(lasting).and(token -> !token.used()))
                .ifPresent(names ->
                        item.note("expiring within two weeks, with no recorded use: " + names, "raftkvctl token list"));
        names(ended).ifPresent(names -> item.note("expired: " + names, "raftkvctl token revoke NAME"));
        return item.item();
    }

    private Optional<String> names(Predicate<TokenUsageSummary> wanted) {
        List<String> names = facts.tokens().found().stream()
                .filter(wanted)
                .map(TokenUsageSummary::name)
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(MaintenanceReportFormat.some(names));
    }

    private ChecklistResult docs() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.DOCS);
        item.notSeen(facts.pasts().gaps());
        item.notSeen(facts.requests().gaps());
        item.notSeen(facts.commands().gaps());
        List<TaskTrigger> changes = new ArrayList<>();
        facts.requests().found().stream()
                .filter(request -> request.succeeded() && MEMBERSHIP.containsKey(request.route()))
                .forEach(request -> changes.add(new TaskTrigger(request.time(), MEMBERSHIP.get(request.route()))));
        facts.happenings(Instant.EPOCH).stream()
                .filter(each -> each.kind() == ReportEventKind.UPGRADE)
                .forEach(each -> changes.add(new TaskTrigger(each.time(), "a node's version changed")));
        facts.commands().found().stream()
                .filter(run -> run.ours() && CompletedCommand.CHANGES.contains(run.name()))
                .forEach(run -> changes.add(new TaskTrigger(run.time(), run.name())));
        afterCauses(item, "cluster change", changes, "update your cluster documentation");
        return item.item();
    }

    private ChecklistResult restore() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.RESTORE);
        Optional<ClusterBackupSummary> first =
                facts.shelves().found().stream().filter(shelf -> !shelf.copy()).findFirst();
        if (first.isEmpty()) {
            item.notSeen(facts.shelves().gaps());
            return item.item();
        }
        ClusterBackupSummary shelf = first.get();
        String drill = "raftkvctl backup drill" + shelf.option();
        item.figure(shelf.goodDrill()
                .map(time -> "the last successful drill was " + facts.ago(time))
                .orElse("no successful drill recorded"));
        item.figure((shelf.scheduled().drills() ? "scheduled" : "not scheduled") + " on this machine");
        Instant next = shelf.goodDrill().orElse(facts.begun()).plus(DRILL_AGE_MAX);
        if (shelf.failedDrill()
                .filter(shelf.goodDrill().orElse(Instant.EPOCH)::isBefore)
                .isPresent()) {
            item.due(
                    "the drill on " + facts.day(shelf.failedDrill().get()) + " failed",
                    "raftkvctl backup status" + shelf.option(),
                    drill);
        } else if (next.isBefore(facts.now())) {
            item.due("a drill has been due since " + facts.day(next), drill);
        } else if (shelf.goodDrill().isEmpty()) {
            item.next("run " + drill + " (due " + facts.day(next) + ")");
            item.later();
        }
        return item.item();
    }

    private ChecklistResult capacity() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.CAPACITY);
        if (!hasHistory(item)) {
            return item.item();
        }
        ClusterMetricsHistory current = facts.current();
        item.figure(MaintenanceReportFormat.count(
                        current.highest(HistoryMetric.KEYS).lastEntry().getValue(), "key") + " with "
                + MaintenanceReportFormat.bytes(
                        current.highest(HistoryMetric.DATA_BYTES).lastEntry().getValue()) + " of data");
        current.perWeek(HistoryMetric.KEYS).ifPresent(keys -> {
            long bytes = current.perWeek(HistoryMetric.DATA_BYTES).orElseThrow();
            item.trend((keys < 0 ? "" : "+") + MaintenanceReportFormat.number(keys) + " keys and "
                    + (bytes < 0 ? "" : "+") + MaintenanceReportFormat.bytes(bytes) + " per week");
        });
        SortedMap<String, CapacityForecast> memory = new TreeMap<>();
        facts.pasts().found().forEach(past -> memory.put(past.id(), CapacityForecast.ofMemory(past.samples())));
        forecast(item, "disk", facts.diskForecasts());
        forecast(item, "memory", memory);
        return item.item();
    }

    private void forecast(ChecklistResultBuilder item, String what, SortedMap<String, CapacityForecast> nodes) {
        List<String> young = nodes.keySet().stream()
                .filter(id -> nodes.get(id) instanceof CapacityForecast.TooFewDays)
                .toList();
        if (!young.isEmpty()) {
            item.notSeen(List.of(String.join(", ", young) + ": a forecast requires " + CapacityForecast.DAYS_NEEDED
                    + " days of history"));
        }
        Optional<Map.Entry<String, CapacityForecast.Full>> first = nodes.entrySet().stream()
                .flatMap(node -> node.getValue() instanceof CapacityForecast.Full full
                        ? Stream.of(Map.entry(node.getKey(), full))
                        : Stream.empty())
                .min(Comparator.comparing(node -> node.getValue().likely()));
        if (first.isEmpty()) {
            if (young.size() < nodes.size()) {
                item.figure("no node's " + what + " is filling up");
            }
            return;
        }
        CapacityForecast.Full full = first.get().getValue();
        String words = "the " + what + " of " + first.get().getKey() + " " + full.inWords(facts.zone());
        if (full.isSoon(facts.now())) {
            item.due(words);
        } else if (full.likely().isBefore(facts.now().plus(PLANNING))) {
            item.note(words);
        } else {
            item.figure(words);
        }
    }
}
