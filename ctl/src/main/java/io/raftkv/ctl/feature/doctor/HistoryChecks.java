package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.service.history.Anomaly;
import io.raftkv.ctl.service.history.AnomalyClassification;
import io.raftkv.ctl.service.history.Baseline;
import io.raftkv.ctl.service.history.CapacityForecast;
import io.raftkv.ctl.service.history.CapacityForecast.Full;
import io.raftkv.ctl.service.history.Indicator;
import io.raftkv.ctl.service.history.IndicatorBaselines;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.ProblemStartTimes;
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

/** What the nodes' past adds: since when a fault has lasted, what is not as it usually is, and what will be full. */
final class HistoryChecks {
    /** Two spells that began this close to each other are taken for cause and effect. */
    private static final Duration TOGETHER = Duration.ofMinutes(5);
    /** With these, it is no news that requests fail. */
    private static final List<String> REFUSING =
            List.of("NO_LEADER", "DISK_RESERVE", "NODE_DRAINED", "ALL_DRAINED", "WRITES_FAIL");

    private final ClusterFacts examination;
    private final ClusterStatus status;
    private final NodeHistories memories;
    private final Instant now;
    private final ZoneId zone;
    private final List<Degradation> rises = new ArrayList<>();
    private final List<DoctorFinding> complaints = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();

    /** @param node {@code null} for the whole cluster */
    private record Degradation(String node, Anomaly spell, AnomalyClassification standing) {
        Indicator vital() {
            return spell.vital();
        }
    }

    private record NodeForecast(NodeFacts node, Full full) {}

    private HistoryChecks(ClusterFacts examination, NodeHistories memories, ZoneId zone) {
        this.examination = examination;
        this.status = examination.status();
        this.memories = memories;
        this.now = memories.now();
        this.zone = zone;
    }

    static HistoryCheckResult of(
            ClusterFacts examination, NodeHistories memories, List<DoctorFinding> found, ZoneId zone) {
        HistoryChecks checks = new HistoryChecks(examination, memories, zone);
        checks.findRises();
        checks.date(found);
        checks.rises.forEach(checks::judge);
        checks.disks();
        checks.heaps();
        checks.missing();
        return new HistoryCheckResult(checks.complaints, checks.remarks);
    }

    /** Effects come before their causes. */
    private void findRises() {
        IndicatorBaselines vitals = new IndicatorBaselines(memories.minutes());
        for (Indicator vital : Indicator.values()) {
            if (vital == Indicator.DISK) {
                examination.nodes().stream()
                        .filter(node -> node.status().isUp())
                        .forEach(node -> findRise(node.id(), vitals.ofNode(node.id(), vital)));
            } else {
                findRise(null, vitals.ofCluster(vital));
            }
        }
    }

    private void findRise(String node, Baseline course) {
        course.spell(now).ifPresent(spell -> rises.add(new Degradation(node, spell, course.standing(spell, now))));
    }

    private void date(List<DoctorFinding> found) {
        ProblemStartTimes onsets = new ProblemStartTimes(status, memories.minutes(), memories.hours(), now);
        for (DoctorFinding complaint : found) {
            complaints.add(rises.stream()
                    .filter(rise -> isAbout(complaint, rise))
                    .findFirst()
                    .map(rise ->
                            complaint.adding(story(rise)).since(rise.spell().since()))
                    .or(() -> onsets.of(complaint.finding()).map(complaint::since))
                    .orElse(complaint));
        }
    }

    /** Whether a fixed limit has caught the same thing. */
    private static boolean isAbout(DoctorFinding complaint, Degradation rise) {
        return switch (rise.vital()) {
            case PUTS -> complaint.code().equals("WRITE_LATENCY");
            case GETS -> false;
            case DISK -> complaint.code().equals("SLOW_DISK") && rise.node().equals(complaint.node());
            case NETWORK -> complaint.code().equals("SLOW_NETWORK");
            case FAILURES -> complaint.code().equals("WRITES_FAIL");
        };
    }

    private void judge(Degradation rise) {
        boolean told = complaints.stream()
                        .anyMatch(complaint -> isAbout(complaint, rise)
                                || rise.vital() == Indicator.FAILURES && REFUSING.contains(complaint.code()))
                || rises.stream()
                        .anyMatch(effect -> effect.standing() == rise.standing()
                                && causes(effect).contains(rise)
                                && !has("WRITE_LATENCY", null));
        if (told || rise.standing() == AnomalyClassification.USUAL) {
            return;
        }
        if (rise.standing() == AnomalyClassification.NEW) {
            remarks.add((rise.node() == null ? "" : rise.node() + ": ") + story(rise)
                    + "; there is not enough history to determine whether this is normal");
        } else {
            complaints.add(complaint(rise).since(rise.spell().since()));
        }
    }

    private DoctorFinding complaint(Degradation rise) {
        return switch (rise.vital()) {
            case PUTS -> unusual("PUTS_SLOWER", rise, "latency is much higher than usual for this time of day");
            case GETS -> unusual("GETS_SLOWER", rise, "latency is much higher than usual for this time of day");
            case DISK ->
                unusual(
                        "DISK_SLOWER",
                        rise,
                        "writes are delayed whenever this node is the leader or is needed for quorum");
            case NETWORK ->
                unusual("NETWORK_SLOWER", rise, "writes are delayed whenever that member is needed for quorum");
            case FAILURES ->
                unusual("MORE_FAILURES", rise, "the failure rate is much higher than usual for this time of day");
        };
    }

    private DoctorFinding unusual(String code, Degradation rise, String meaning) {
        return DoctorFinding.warning(code, rise.node(), story(rise), meaning, remedy(rise), "anomalies");
    }

    private String remedy(Degradation rise) {
        List<Degradation> causes = causes(rise);
        if (!causes.isEmpty()) {
            // Leadership can leave one slow disk behind, but not several.
            return causes.size() == 1 ? remedy(causes.get(0)) : timeline(rise);
        }
        return switch (rise.vital()) {
            case DISK ->
                rise.node().equals(status.leader()) && status.voters() > 1
                        ? "raftkvctl leader transfer"
                        : examination.node(rise.node()).orElseThrow().whoUsesTheDisk();
            case NETWORK -> "check the network between " + leader() + " and the other nodes with ping or mtr";
            case PUTS, GETS, FAILURES -> timeline(rise);
        };
    }

    private String leader() {
        return status.leader().isEmpty() ? "the leader" : status.leader();
    }

    private String timeline(Degradation rise) {
        long minutes =
                Duration.between(rise.spell().since(), now).plus(TOGETHER).toMinutes() + 1;
        return "raftkvctl timeline --since " + (minutes < 120 ? minutes + "m" : (minutes + 59) / 60 + "h")
                + "   # shows other events at that time";
    }

    /** The disks, and the network, that became slow when puts did. */
    private List<Degradation> causes(Degradation effect) {
        return rises.stream()
                .filter(rise -> effect.vital() == Indicator.PUTS
                        && (rise.vital() == Indicator.DISK || rise.vital() == Indicator.NETWORK)
                        && apart(rise, effect).compareTo(TOGETHER) <= 0)
                .toList();
    }

    private static Duration apart(Degradation one, Degradation other) {
        return Duration.between(one.spell().since(), other.spell().since()).abs();
    }

    private String story(Degradation rise) {
        Anomaly spell = rise.spell();
        String level = spell.vital().inWords(spell.level());
        String present = switch (spell.vital()) {
            case PUTS -> "p99 put latency is " + level;
            case GETS -> "p99 get latency is " + level;
            case DISK -> "p99 fsync latency is " + level;
            case NETWORK -> "the round-trip time from the leader to the slowest member is " + level;
            case FAILURES -> level + " of requests are rejected or fail";
        };
        return present + ", up from " + spell.vital().inWords(spell.before()) + " before " + when(spell)
                + causes(rise).stream().map(cause -> "; " + aside(cause, rise)).collect(Collectors.joining());
    }

    private String aside(Degradation cause, Degradation effect) {
        Anomaly spell = cause.spell();
        return (cause.node() == null ? "the network" : cause.node() + "'s disk") + " has been slow since "
                + (apart(cause, effect).isZero() ? "the same minute" : when(spell)) + " ("
                + spell.vital().inWords(spell.level()) + ", was "
                + spell.vital().inWords(spell.before()) + ")";
    }

    private String when(Anomaly spell) {
        return ProblemStartTimes.inWords(spell.since(), now, zone);
    }

    private void disks() {
        List<NodeForecast> later = new ArrayList<>();
        for (NodeFacts node : examination.nodes()) {
            long reserve = Objects.requireNonNullElse(node.status().diskReserveBytes(), 0L);
            if (has("DISK_RESERVE", node.id())
                    || !(CapacityForecast.ofDisk(hours(node), reserve) instanceof Full full)) {
                continue;
            }
            if (full.isSoon(now)) {
                complaints.add(DoctorFinding.warning(
                        "DISK_FILLS",
                        node.id(),
                        "the disk " + full.inWords(zone),
                        "the node cannot accept writes once the disk is full",
                        node.whatTakesTheSpace(),
                        "DataDiskFillsIn14Days"));
            } else {
                later.add(new NodeForecast(node, full));
            }
        }
        remarkOnFirst("disk", later);
    }

    /** A heap that is half empty may only be gathering garbage that no collection has had to remove yet. */
    private void heaps() {
        List<NodeForecast> later = new ArrayList<>();
        for (NodeFacts node : examination.nodes()) {
            List<HistorySample> hours = hours(node);
            if (!(CapacityForecast.ofMemory(hours) instanceof Full full)) {
                continue;
            }
            HistorySample last = hours.get(hours.size() - 1);
            long heapMax = last.get(HistoryMetric.HEAP_MAX_BYTES);
            if (full.isSoon(now) && 2 * last.get(HistoryMetric.HEAP_BYTES) > heapMax) {
                // The heap is half of limits.memory, so this doubles it.
                complaints.add(DoctorFinding.warning(
                        "MEMORY_FILLS",
                        node.id(),
                        "the heap " + full.inWords(zone),
                        "when the heap is full, the agent exits and its service restarts it",
                        "raftkvctl config apply --set limits.memory=" + (4 * heapMax >> 20) + "MiB --node " + node.id()
                                + "   # if the host has enough memory",
                        "anomalies"));
            } else {
                later.add(new NodeForecast(node, full));
            }
        }
        remarkOnFirst("heap", later);
    }

    /** All nodes hold the same data, so one date is enough. */
    private void remarkOnFirst(String what, List<NodeForecast> later) {
        later.stream()
                .min(Comparator.comparing(filling -> filling.full().likely()))
                .ifPresent(first -> remarks.add(
                        first.node().id() + ": the " + what + " " + first.full().inWords(zone)));
    }

    /** A node that is down has a finding of its own. */
    private void missing() {
        Map<String, List<String>> byReason = new TreeMap<>();
        for (NodeHistory past : memories.minutes()) {
            if (examination
                    .node(past.id())
                    .map(NodeFacts::status)
                    .filter(NodeStatus::isUp)
                    .isPresent()) {
                past.missing()
                        .map(why -> why.equals(NodeHistory.TOO_OLD) ? why : "node history could not be read: " + why)
                        .ifPresent(why -> byReason.computeIfAbsent(why, none -> new ArrayList<>())
                                .add(past.id()));
            }
        }
        byReason.forEach((why, ids) -> remarks.add(String.join(", ", ids) + ": " + why));
    }

    /** @param node {@code null} for any */
    private boolean has(String code, String node) {
        return complaints.stream()
                .anyMatch(
                        complaint -> complaint.code().equals(code) && (node == null || node.equals(complaint.node())));
    }

    private List<HistorySample> hours(NodeFacts node) {
        return memories.hours().stream()
                .filter(past -> past.id().equals(node.id()))
                .findFirst()
                .map(NodeHistory::samples)
                .orElse(List.of());
    }
}
