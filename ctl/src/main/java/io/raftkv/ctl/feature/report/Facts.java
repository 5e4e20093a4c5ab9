package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.Stretch;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.Forecast;
import io.raftkv.ctl.service.history.NodePast;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All that a report is made from. It holds no secret, no value and no name of a key, so no form of the report can.
 *
 * @param period that the figures are about; it ends now
 * @param pasts by the hour, and far enough back for every comparison
 * @param detail the period and as much time before it, by the minute if it is short
 * @param requests from the nodes' audit trails
 * @param commands that this user ran on this machine
 */
record Facts(
        Stretch period,
        ZoneId zone,
        ClusterStatus status,
        Seen<NodePast> pasts,
        History detail,
        Seen<FiredAlert> alerts,
        Seen<AuditLogRequest> requests,
        Seen<CompletedCommand> commands,
        Seen<NodeSnapshotSummary> snapshots,
        Seen<NodeSecuritySummary> guards,
        Seen<TokenUsageSummary> tokens,
        Seen<ClusterBackupSummary> shelves,
        Map<Chore, SignOff> signOffs) {

    Instant now() {
        return period.until();
    }

    /** The start of the equally long time before the period. */
    Instant earlier() {
        return period.since().minus(period.length());
    }

    History hours() {
        return History.of(HistoryResolution.HOUR, pasts.found());
    }

    History current() {
        return detail.from(detail.step().startOf(period.since()));
    }

    /** The equally long time before the period, if the nodes remember all of it. */
    Optional<History> before() {
        return oldest().filter(oldest -> !oldest.isAfter(earlier()))
                .map(oldest -> detail.from(detail.step().startOf(earlier()))
                        .before(detail.step().startOf(period.since())))
                .filter(before -> !before.isEmpty());
    }

    private Optional<Instant> oldest() {
        return pasts.found().stream().flatMap(past -> past.oldest().stream()).min(Comparator.naturalOrder());
    }

    /** The cluster is at least as old as this. */
    Instant begun() {
        return Stream.concat(
                        oldest().stream(),
                        status.nodes().stream()
                                .map(NodeStatus::uptimeSeconds)
                                .filter(Objects::nonNull)
                                .map(now()::minusSeconds))
                .min(Comparator.naturalOrder())
                .orElse(now());
    }

    /** What happened before this does not make the item due: it is too long ago, or somebody has signed it off. */
    Instant openSince(Chore chore) {
        Instant round = now().minus(chore.cadence().length());
        SignOff last = signOffs.get(chore);
        return last != null && last.time().isAfter(round) ? last.time() : round;
    }

    /** Of all nodes, the oldest first. */
    List<Happening> happenings(Instant since) {
        return pasts.found().stream()
                .flatMap(past -> Happening.of(past).stream())
                .filter(each -> !each.time().isBefore(since))
                .sorted(Comparator.comparing(Happening::time))
                .toList();
    }

    /** Of each node that remembers anything. */
    SortedMap<String, Forecast> diskForecasts() {
        SortedMap<String, Forecast> forecasts = new TreeMap<>();
        pasts.found()
                .forEach(past -> forecasts.put(past.id(), Forecast.ofDisk(past.samples(), reserveBytes(past.id()))));
        return forecasts;
    }

    long reserveBytes(String node) {
        return status.node(node)
                .map(NodeStatus::diskReserveBytes)
                .or(() -> status.nodes().stream()
                        .map(NodeStatus::diskReserveBytes)
                        .filter(Objects::nonNull)
                        .findFirst())
                .orElse(0L);
    }

    /** Whether a source that should have answered did not. */
    boolean isIncomplete() {
        return Stream.of(pasts, alerts, requests, commands, snapshots, guards, tokens, shelves)
                .anyMatch(Seen::failed);
    }

    String day(Instant time) {
        return Words.day(time, zone);
    }

    String minute(Instant time) {
        return Words.minute(time, zone);
    }

    String ago(Instant time) {
        return HumanDuration.of(Duration.ofSeconds(
                                Math.max(1, Duration.between(time, now()).toSeconds())))
                        .replace(".0s", "s")
                + " ago";
    }
}
