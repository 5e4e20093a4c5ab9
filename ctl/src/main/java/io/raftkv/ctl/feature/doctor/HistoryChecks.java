package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.CHECK_NETWORK;
import static io.raftkv.ctl.base.remedy.ActionKind.COMMAND;
import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.ROLLING;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.service.history.Anomaly;
import io.raftkv.ctl.service.history.AnomalyClassification;
import io.raftkv.ctl.service.history.Baseline;
import io.raftkv.ctl.service.history.CapacityForecast;
import io.raftkv.ctl.service.history.CapacityForecast.Full;
import io.raftkv.ctl.service.history.FindingStartTimeEstimator;
import io.raftkv.ctl.service.history.Indicator;
import io.raftkv.ctl.service.history.IndicatorBaselines;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Uses node history to determine when problems began, detect anomalies and forecast when a disk or heap will be full.
 */
final class HistoryChecks {
    /** Two anomalies that begin within this interval are treated as cause and effect. */
    private static final Duration CORRELATION_WINDOW = Duration.ofMinutes(5);

    private final ClusterFacts facts;
    private final ClusterStatus status;
    private final NodeHistories histories;
    private final Instant now;
    private final ZoneId zone;
    private final List<Degradation> degradations = new ArrayList<>();
    private final List<DoctorFinding> findings = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();

    /**
     * An anomaly on one node or in the cluster.
     *
     * @param node {@code null} for the whole cluster
     */
    private record Degradation(String node, Anomaly anomaly, AnomalyClassification classification) {
        Indicator indicator() {
            return anomaly.indicator();
        }
    }

    private record NodeForecast(NodeFacts node, Full full) {}

    private HistoryChecks(ClusterFacts facts, NodeHistories histories, ZoneId zone) {
        this.facts = facts;
        this.status = facts.status();
        this.histories = histories;
        this.now = histories.now();
        this.zone = zone;
    }

    static HistoryCheckResult of(
            ClusterFacts facts, NodeHistories histories, List<DoctorFinding> existing, ZoneId zone) {
        HistoryChecks checks = new HistoryChecks(facts, histories, zone);
        checks.findDegradations();
        checks.addStartTimes(existing);
        checks.degradations.forEach(checks::report);
        facts.nodes().forEach(node -> CorruptionCheck.of(node, histories).ifPresent(checks.findings::add));
        checks.forecastDisks();
        checks.forecastHeaps();
        checks.noteMissingHistory();
        return new HistoryCheckResult(checks.findings, checks.remarks);
    }

    /** Collects the anomalies, with effects ordered before their causes. */
    private void findDegradations() {
        IndicatorBaselines indicatorBaselines = new IndicatorBaselines(histories.minutes());
        for (Indicator indicator : Indicator.values()) {
            if (indicator == Indicator.DISK) {
                facts.nodes().stream()
                        .filter(node -> node.status().isUp())
                        .forEach(node -> findDegradation(node.id(), indicatorBaselines.ofNode(node.id(), indicator)));
            } else {
                findDegradation(null, indicatorBaselines.ofCluster(indicator));
            }
        }
    }

    private void findDegradation(String node, Baseline baseline) {
        baseline.anomaly(now)
                .ifPresent(
                        anomaly -> degradations.add(new Degradation(node, anomaly, baseline.classify(anomaly, now))));
    }

    private void addStartTimes(List<DoctorFinding> existing) {
        FindingStartTimeEstimator problemStartTimes =
                new FindingStartTimeEstimator(status, histories.minutes(), histories.hours(), now);
        for (DoctorFinding finding : existing) {
            findings.add(degradations.stream()
                    .filter(degradation -> isAbout(finding, degradation))
                    .findFirst()
                    .map(degradation -> finding.withEvidence(describe(degradation))
                            .since(degradation.anomaly().since()))
                    .or(() -> problemStartTimes.of(finding.finding()).map(finding::since))
                    .orElse(finding));
        }
    }

    /** Returns whether the threshold-based finding covers the same problem as the anomaly. */
    private static boolean isAbout(DoctorFinding finding, Degradation degradation) {
        return switch (degradation.indicator()) {
            case PUTS -> finding.kind() == FindingCode.WRITE_LATENCY;
            case GETS -> false;
            case DISK ->
                finding.kind() == FindingCode.SLOW_DISK && degradation.node().equals(finding.node());
            case NETWORK -> finding.kind() == FindingCode.SLOW_NETWORK;
            case FAILURES -> finding.kind() == FindingCode.WRITES_FAIL;
        };
    }

    private void report(Degradation degradation) {
        boolean alreadyReported = findings.stream().anyMatch(finding -> isAbout(finding, degradation))
                || degradations.stream()
                        .anyMatch(effect -> effect.classification() == degradation.classification()
                                && causes(effect).contains(degradation)
                                && !hasFinding(FindingCode.WRITE_LATENCY));
        if (alreadyReported || degradation.classification() == AnomalyClassification.USUAL) {
            return;
        }
        if (degradation.classification() == AnomalyClassification.NEW) {
            remarks.add((degradation.node() == null ? "" : degradation.node() + ": ") + describe(degradation)
                    + "; there is not enough history to determine whether this is normal");
        } else {
            findings.add(finding(degradation).since(degradation.anomaly().since()));
        }
    }

    private DoctorFinding finding(Degradation degradation) {
        FindingCode code = switch (degradation.indicator()) {
            case PUTS -> FindingCode.PUTS_SLOWER;
            case GETS -> FindingCode.GETS_SLOWER;
            case DISK -> FindingCode.DISK_SLOWER;
            case NETWORK -> FindingCode.NETWORK_SLOWER;
            case FAILURES -> FindingCode.MORE_FAILURES;
        };
        String meaning = switch (degradation.indicator()) {
            case PUTS, GETS -> "latency is much higher than usual for this time of day";
            case DISK -> "writes are delayed whenever this node is the leader or is needed for quorum";
            case NETWORK -> "writes are delayed whenever that member is needed for quorum";
            case FAILURES -> "the failure rate is much higher than usual for this time of day";
        };
        return DoctorFinding.warning(code, degradation.node(), describe(degradation), meaning, remedy(degradation));
    }

    private Remedy remedy(Degradation degradation) {
        List<Degradation> causes = causes(degradation);
        if (!causes.isEmpty()) {
            // A leadership transfer can avoid one slow disk, but not several.
            return causes.size() == 1 ? remedy(causes.get(0)) : timeline(degradation);
        }
        return switch (degradation.indicator()) {
            case DISK ->
                degradation.node().equals(status.leader()) && status.voters() > 1
                        ? COMMAND.run("raftkvctl leader transfer")
                        : facts.node(degradation.node()).orElseThrow().diskLoadRemedy();
            case NETWORK ->
                CHECK_NETWORK.instruct(
                        "check the network between " + leader() + " and the other nodes with ping or mtr");
            case PUTS, GETS, FAILURES -> timeline(degradation);
        };
    }

    private String leader() {
        return status.leader().isEmpty() ? "the leader" : status.leader();
    }

    private Remedy timeline(Degradation degradation) {
        long minutes = Duration.between(degradation.anomaly().since(), now)
                        .plus(CORRELATION_WINDOW)
                        .toMinutes()
                + 1;
        return INSPECT.run(command(
                        "raftkvctl timeline --since %s", minutes < 120 ? minutes + "m" : (minutes + 59) / 60 + "h"))
                .comment("shows other events at that time");
    }

    /** Returns the disk and network anomalies that began at the same time as a put latency anomaly. */
    private List<Degradation> causes(Degradation effect) {
        return degradations.stream()
                .filter(degradation -> effect.indicator() == Indicator.PUTS
                        && (degradation.indicator() == Indicator.DISK || degradation.indicator() == Indicator.NETWORK)
                        && startGap(degradation, effect).compareTo(CORRELATION_WINDOW) <= 0)
                .toList();
    }

    private static Duration startGap(Degradation one, Degradation other) {
        return Duration.between(one.anomaly().since(), other.anomaly().since()).abs();
    }

    private String describe(Degradation degradation) {
        Anomaly anomaly = degradation.anomaly();
        String level = anomaly.indicator().format(anomaly.level());
        String present = switch (anomaly.indicator()) {
            case PUTS -> "p99 put latency is " + level;
            case GETS -> "p99 get latency is " + level;
            case DISK -> "p99 fsync latency is " + level;
            case NETWORK -> "the round-trip time from the leader to the slowest member is " + level;
            case FAILURES -> level + " of requests are rejected or fail";
        };
        return present + ", up from " + anomaly.indicator().format(anomaly.before()) + " before " + formatStart(anomaly)
                + causes(degradation).stream()
                        .map(cause -> "; " + describeCause(cause, degradation))
                        .collect(Collectors.joining());
    }

    private String describeCause(Degradation cause, Degradation effect) {
        Anomaly anomaly = cause.anomaly();
        return (cause.node() == null ? "the network" : cause.node() + "'s disk") + " has been slow since "
                + (startGap(cause, effect).isZero() ? "the same minute" : formatStart(anomaly)) + " ("
                + anomaly.indicator().format(anomaly.level()) + ", was "
                + anomaly.indicator().format(anomaly.before()) + ")";
    }

    private String formatStart(Anomaly anomaly) {
        return FindingStartTimeEstimator.format(anomaly.since(), now, zone);
    }

    private void forecastDisks() {
        List<NodeForecast> later = new ArrayList<>();
        for (NodeFacts node : facts.nodes()) {
            long reserve = Objects.requireNonNullElse(node.status().diskReserveBytes(), 0L);
            if (!(CapacityForecast.ofDisk(hours(node), reserve) instanceof Full full)) {
                continue;
            }
            if (full.isSoon(now)) {
                findings.add(DoctorFinding.warning(
                        FindingCode.DISK_FILLS,
                        node.id(),
                        "the disk " + full.describe(zone),
                        "the node cannot accept writes once the disk is full",
                        node.diskSpaceRemedy()));
            } else {
                later.add(new NodeForecast(node, full));
            }
        }
        noteEarliest("disk", later);
    }

    /**
     * Forecasts heap exhaustion. A heap that is at most half full raises no warning, because its growth may be
     * uncollected garbage.
     */
    private void forecastHeaps() {
        List<NodeForecast> later = new ArrayList<>();
        for (NodeFacts node : facts.nodes()) {
            List<HistorySample> hours = hours(node);
            if (!(CapacityForecast.ofMemory(hours) instanceof Full full)) {
                continue;
            }
            HistorySample last = hours.get(hours.size() - 1);
            long heapMax = last.get(HistoryMetric.HEAP_MAX_BYTES);
            if (full.isSoon(now) && 2 * last.get(HistoryMetric.HEAP_BYTES) > heapMax) {
                // The heap is half of limits.memory, so this doubles it.
                findings.add(DoctorFinding.warning(
                        FindingCode.MEMORY_FILLS,
                        node.id(),
                        "the heap " + full.describe(zone),
                        "when the heap is full, the agent exits and its service restarts it",
                        ROLLING.run(command(
                                        "raftkvctl config apply --set limits.memory=%sMiB --node %s",
                                        4 * heapMax >> 20, node.id()))
                                .comment("if the host has enough memory")));
            } else {
                later.add(new NodeForecast(node, full));
            }
        }
        noteEarliest("heap", later);
    }

    /** Reports only the earliest forecast, because all nodes hold the same data. */
    private void noteEarliest(String resource, List<NodeForecast> later) {
        later.stream()
                .min(Comparator.comparing(nodeForecast -> nodeForecast.full().likely()))
                .ifPresent(first -> remarks.add(first.node().id() + ": the " + resource + " "
                        + first.full().describe(zone)));
    }

    /** Notes running nodes whose history is unavailable. A node that is down has its own finding. */
    private void noteMissingHistory() {
        Map<String, List<String>> byReason = new TreeMap<>();
        for (NodeHistory history : histories.minutes()) {
            if (history.missing().isPresent()
                    && facts.node(history.id())
                            .filter(node -> node.status().isUp())
                            .isPresent()) {
                byReason.computeIfAbsent(history.missing().get(), none -> new ArrayList<>())
                        .add(history.id());
            }
        }
        byReason.forEach(
                (reason, ids) -> remarks.add(String.join(", ", ids) + ": node history could not be read: " + reason));
    }

    private boolean hasFinding(FindingCode code) {
        return findings.stream().anyMatch(finding -> finding.kind() == code);
    }

    private List<HistorySample> hours(NodeFacts node) {
        return histories.hours().stream()
                .filter(history -> history.id().equals(node.id()))
                .findFirst()
                .map(NodeHistory::samples)
                .orElse(List.of());
    }
}
