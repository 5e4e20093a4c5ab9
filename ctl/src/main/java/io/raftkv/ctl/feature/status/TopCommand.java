package io.raftkv.ctl.feature.status;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OptionValueParser;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl top}. */
@Command(
        name = "top",
        description = {
            "Show live performance metrics for each node.",
            "The table shows operations per second, p99 latency, errors per second, cache hit rate, WAL"
                    + " size and replication lag.",
            "Press 'o', 'p', 'e', 'l' or 'n' to sort by operations, p99 latency, errors, lag or name. Press 1-9 to"
                    + " show details for the node in that row, 0 to return to the table, and 'q' to quit."
        },
        footer = {"raftkvctl top", "raftkvctl top --interval 10s --count 1 -o json"})
public final class TopCommand extends CtlCommand {
    private static final Duration KEY_POLL_INTERVAL = Duration.ofMillis(50);
    private static final int SAMPLES_MIN = 1;
    private static final String KEY_HELP =
            "sort: o ops, p P99, e errors, l lag, n name   1-9 details   0 back   q quit";
    private static final String DURATION = "kvstore_storage_operation_duration_seconds";
    private static final String OPERATIONS = "kvstore_storage_operations_total";
    private static final String STARTED = "process_start_time_seconds";

    @Option(names = "--interval", paramLabel = "TIME", description = "Refresh interval (default: ${DEFAULT-VALUE}).")
    private String interval = "2s";

    @Option(names = "--count", paramLabel = "N", description = "Exit after N refreshes.")
    private Integer count;

    private final Map<String, Sample> samples = new HashMap<>();

    /**
     * A node's metrics at one point in time.
     *
     * @param nanos the sample time, from {@link System#nanoTime}
     */
    private record Sample(MetricsSample metrics, long nanos) {
        /** Returns whether both samples come from the same process. Counters reset on a restart. */
        boolean isFromSameProcess(Sample other) {
            return metrics.sum(STARTED) == other.metrics.sum(STARTED);
        }

        double secondsSince(Sample earlier) {
            return (nanos - earlier.nanos) / 1e9;
        }
    }

    /**
     * One node's activity during the last interval. Unknown values are {@code null}.
     *
     * @param p99Millis the combined latency of reads and writes
     * @param details additional metrics for the single-node view
     */
    private record NodeActivity(
            String id,
            String role,
            String state,
            Double operations,
            Double p99Millis,
            Double errors,
            Integer cacheHitPercent,
            Long walBytes,
            Long lag,
            @JsonIgnore Map<String, Object> details) {}

    private record ClusterActivity(String cluster, String leader, List<NodeActivity> nodes) {}

    @Override
    protected ExitCode run(Invocation invocation) {
        Duration refreshInterval = OptionValueParser.parse("--interval", () -> HumanDuration.parse(interval));
        Comparator<NodeActivity> order = Comparator.comparing(NodeActivity::id);
        String selectedId = null;
        ClusterActivity last = sample(invocation);
        try (KeyPressReader keys = KeyPressReader.of(invocation.output().console())) {
            List<NodeActivity> shown =
                    invocation.output().console().outTerminal() ? show(invocation, last, order, selectedId) : List.of();
            for (int refreshes = 0; count == null || refreshes < count; refreshes++) {
                Deadline next = Deadline.in(refreshInterval);
                while (!next.isExpired()) {
                    int key = keys.next();
                    if (key == 'q') {
                        return ExitCode.OK;
                    }
                    if (key < 0) {
                        next.pause(KEY_POLL_INTERVAL);
                        continue;
                    }
                    order = order(key).orElse(order);
                    if (key >= '0' && key <= '9') {
                        selectedId = key == '0' || key - '0' > shown.size()
                                ? null
                                : shown.get(key - '1').id();
                    }
                    shown = show(invocation, last, order, selectedId);
                }
                last = sample(invocation);
                shown = show(invocation, last, order, selectedId);
            }
        }
        return ExitCode.OK;
    }

    private static List<NodeActivity> show(
            Invocation invocation, ClusterActivity clusterActivity, Comparator<NodeActivity> order, String selectedId) {
        List<NodeActivity> rows = clusterActivity.nodes().stream().sorted(order).toList();
        CommandReport report =
                report(new ClusterActivity(clusterActivity.cluster(), clusterActivity.leader(), rows), selectedId);
        if (invocation.output().console().outTerminal()) {
            report.line(Cell.of(KEY_HELP, TextStyle.FAINT));
        }
        invocation.output().printRefreshed(report);
        return rows;
    }

    private static Optional<Comparator<NodeActivity>> order(int key) {
        return switch (key) {
            case 'o' -> Optional.of(descending(NodeActivity::operations));
            case 'p' -> Optional.of(descending(NodeActivity::p99Millis));
            case 'e' -> Optional.of(descending(NodeActivity::errors));
            case 'l' -> Optional.of(descending(activity -> activity.lag() == null ? null : (double) activity.lag()));
            case 'n' -> Optional.of(Comparator.comparing(NodeActivity::id));
            default -> Optional.empty();
        };
    }

    private static Comparator<NodeActivity> descending(Function<NodeActivity, Double> metric) {
        return Comparator.comparing(metric, Comparator.nullsLast(Comparator.reverseOrder()));
    }

    private ClusterActivity sample(Invocation invocation) {
        ClusterStatus status = invocation.clusterProbe().collect();
        List<NodeActivity> paces = status.nodes().stream()
                .map(node -> activity(invocation, node, status.leader()))
                .toList();
        return new ClusterActivity(status.name(), status.leader(), paces);
    }

    private NodeActivity activity(Invocation invocation, NodeStatus node, String leader) {
        Optional<Sample> now = metrics(invocation, node);
        Optional<Sample> earlier = Optional.ofNullable(samples.remove(node.id()))
                .filter(sample -> now.filter(sample::isFromSameProcess).isPresent());
        now.ifPresent(sample -> samples.put(node.id(), sample));
        Long lag = node.id().equals(leader) ? null : node.lag();
        if (earlier.isEmpty()) {
            return new NodeActivity(
                    node.id(), node.role(), node.state(), null, null, null, null, node.walBytes(), lag, Map.of());
        }
        MetricsSample delta = now.get().metrics().since(earlier.get().metrics());
        double seconds = now.get().secondsSince(earlier.get());
        double reads = delta.sum(OPERATIONS, "operation=\"get\"");
        double hits = delta.sum(OPERATIONS, "operation=\"get\"", "status=\"cache_hit\"");
        return new NodeActivity(
                node.id(),
                node.role(),
                node.state(),
                delta.sum(OPERATIONS) / seconds,
                millis(delta.percentile99(DURATION, SAMPLES_MIN)),
                delta.sum("kvstore_http_requests_total", "status=\"5xx\"") / seconds,
                reads == 0 ? null : (int) Math.round(100 * hits / reads),
                node.walBytes(),
                lag,
                details(now.get().metrics(), delta, seconds));
    }

    private static Optional<Sample> metrics(Invocation invocation, NodeStatus node) {
        if (!node.isUp() || node.http() == null) {
            return Optional.empty();
        }
        return BestEffort.get(() -> MetricsSample.parse(invocation.agentOf(node).metrics()))
                .map(metrics -> new Sample(metrics, System.nanoTime()));
    }

    private static Double millis(Optional<Double> seconds) {
        return seconds.map(value -> value * 1000).orElse(null);
    }

    private static Map<String, Object> details(MetricsSample now, MetricsSample delta, double seconds) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("reads/s", Math.round(delta.sum(OPERATIONS, "operation=\"get\"") / seconds));
        details.put("writes/s", Math.round(delta.sum(OPERATIONS, "operation=\"put\"") / seconds));
        details.put("P99 read", formatPercentile(delta.percentile99(DURATION, SAMPLES_MIN, "operation=\"get\"")));
        details.put("P99 write", formatPercentile(delta.percentile99(DURATION, SAMPLES_MIN, "operation=\"put\"")));
        details.put(
                "P99 fsync", formatPercentile(delta.percentile99("raftkv_wal_fsync_duration_seconds", SAMPLES_MIN)));
        details.put("requests in flight", Math.round(now.sum("kvstore_http_requests_in_flight")));
        details.put("keys", Math.round(now.sum("kvstore_storage_keys_total")));
        details.put("cache entries", Math.round(now.sum("kvstore_cache_entries")));
        details.put("WAL segments", Math.round(now.sum("raftkv_wal_segments_total")));
        details.put("heap used", HumanSize.format(Math.round(now.sum("jvm_memory_used_bytes", "area=\"heap\""))));
        details.put("open files", Math.round(now.sum("process_open_fds")));
        return details;
    }

    private static String formatPercentile(Optional<Double> seconds) {
        return seconds.map(value ->
                        Double.isInfinite(value) ? "above the largest histogram bucket" : latency(value * 1000))
                .orElse("-");
    }

    private static String latency(double millis) {
        return millis >= 1 ? Math.round(millis) + "ms" : Math.round(millis * 1000) + "us";
    }

    private static CommandReport report(ClusterActivity clusterActivity, String selectedId) {
        CommandReport report = CommandReport.of("ClusterPace", clusterActivity);
        Optional<NodeActivity> selected = clusterActivity.nodes().stream()
                .filter(activity -> activity.id().equals(selectedId))
                .findFirst();
        if (selected.isPresent()) {
            report.line(
                    Cell.of(selectedId, TextStyle.STRONG),
                    "  " + selected.get().role() + "  " + selected.get().state());
            selected.get().details().forEach((name, value) -> report.line("  %-20s %s".formatted(name, value)));
            return report;
        }
        Table table = Table.of(
                Column.left("NODE"),
                Column.left("ROLE"),
                Column.left("STATE"),
                Column.right("OPS/S"),
                Column.right("P99"),
                Column.right("ERR/S"),
                Column.right("CACHE HIT"),
                Column.right("WAL"),
                Column.right("LAG"));
        for (NodeActivity activity : clusterActivity.nodes()) {
            table.row(
                    Cell.of(
                            activity.id(),
                            activity.id().equals(clusterActivity.leader()) ? TextStyle.STRONG : TextStyle.PLAIN),
                    activity.role(),
                    Cell.of(activity.state(), StatusFormatter.style(activity.state())),
                    activity.operations() == null ? null : Math.round(activity.operations()),
                    activity.p99Millis() == null
                            ? null
                            : Double.isInfinite(activity.p99Millis()) ? ">max" : latency(activity.p99Millis()),
                    activity.errors() == null ? null : Math.round(activity.errors()),
                    activity.cacheHitPercent() == null ? null : activity.cacheHitPercent() + "%",
                    activity.walBytes() == null ? null : HumanSize.format(activity.walBytes()),
                    activity.lag());
            report.name(activity.id());
        }
        double all = clusterActivity.nodes().stream()
                .map(NodeActivity::operations)
                .filter(Objects::nonNull)
                .mapToDouble(Double::doubleValue)
                .sum();
        return report.line(
                        Cell.of(clusterActivity.cluster(), TextStyle.STRONG), "  " + Math.round(all) + " operations/s")
                .table(table.withOptionalColumns("WAL", "CACHE HIT", "ROLE", "LAG", "ERR/S", "P99"));
    }
}
