package io.raftkv.ctl.service.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.PrometheusClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.TimeRange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Queries the Prometheus {@code ALERTS} series for a cluster's alerts that fired in a time range. */
public final class PrometheusAlertReader {
    /** Prometheus rejects queries with more than 11,000 points per series. */
    private static final int POINTS_MAX = 10_000;

    private static final int QUERIES_MAX = 20;
    private static final long STEP_SECONDS_MIN = 15;

    private PrometheusAlertReader() {}

    /**
     * Returns the alerts that fired in the time range, oldest first.
     *
     * @throws CtlException if Prometheus does not respond or does not scrape this cluster
     */
    public static List<FiredAlert> of(
            PrometheusClient client, String context, ClusterStatus status, TimeRange timeRange) {
        Map<String, String> nodeIdsByAddress = new HashMap<>();
        for (NodeStatus node : status.nodes()) {
            if (node.http() != null) {
                nodeIdsByAddress.put(Endpoint.parse(node.http()).authority(), node.id());
            }
        }
        return of(client, context, nodeIdsByAddress, timeRange);
    }

    /** @param nodeIdsByAddress the node IDs, keyed by host and port */
    static List<FiredAlert> of(
            PrometheusClient client, String context, Map<String, String> nodeIdsByAddress, TimeRange timeRange) {
        ClusterLabelFilter filter = ClusterLabelFilter.of(client, context, nodeIdsByAddress);
        Duration step = Duration.ofSeconds(
                Math.max(STEP_SECONDS_MIN, timeRange.length().toSeconds() / POINTS_MAX / QUERIES_MAX + 1));
        // max_over_time finds alerts that fired between steps; the instant selector bridges steps without a rule
        // evaluation.
        String firing = "ALERTS{alertstate=\"firing\"}";
        String query = "max without () (" + firing + " or max_over_time(" + firing + "[" + step.toSeconds() + "s]))";
        Map<JsonNode, List<Instant>> fired = new LinkedHashMap<>();
        Duration queryWindow = step.multipliedBy(POINTS_MAX);
        for (Instant start = timeRange.since(); start.isBefore(timeRange.until()); start = start.plus(queryWindow)) {
            Instant end = Collections.min(List.of(start.plus(queryWindow).minus(step), timeRange.until()));
            for (JsonNode series : client.query(query, start, end, step)) {
                if (filter.matches(series.path("metric"))) {
                    List<Instant> times = fired.computeIfAbsent(series.path("metric"), labels -> new ArrayList<>());
                    series.path("values").forEach(point -> times.add(time(point)));
                }
            }
        }
        List<FiredAlert> episodes = new ArrayList<>();
        fired.forEach((labels, times) -> episodes.addAll(episodes(labels, times, filter, step, timeRange)));
        episodes.sort(Comparator.comparing(FiredAlert::since).thenComparing(FiredAlert::name));
        return episodes;
    }

    private static List<FiredAlert> episodes(
            JsonNode labels, List<Instant> times, ClusterLabelFilter filter, Duration step, TimeRange timeRange) {
        String instance = labels.path("instance").asText(labels.path("repo").asText());
        List<FiredAlert> episodes = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < times.size(); i++) {
            Instant next = times.get(i).plus(step);
            if (i + 1 == times.size() || times.get(i + 1).isAfter(next)) {
                episodes.add(new FiredAlert(
                        labels.path("alertname").asText(),
                        labels.path("severity").asText(),
                        filter.nodeOfInstance().getOrDefault(instance, instance),
                        times.get(first),
                        timeRange.contains(next) ? next : null));
                first = i + 1;
            }
        }
        return episodes;
    }

    private static Instant time(JsonNode point) {
        return Instant.ofEpochMilli(Math.round(point.path(0).asDouble() * 1000));
    }

    /** Distinguishes this cluster's alerts from other alerts in the same Prometheus. */
    private record ClusterLabelFilter(Set<String> clusters, Map<String, String> nodeOfInstance) {
        static ClusterLabelFilter of(PrometheusClient client, String context, Map<String, String> nodeIdsByAddress) {
            Set<String> clusters = new HashSet<>();
            Set<String> others = new HashSet<>();
            Map<String, String> instances = new HashMap<>();
            for (JsonNode target : client.targets()) {
                String node = nodeIdsByAddress.get(PrometheusClient.addressOf(target));
                JsonNode labels = target.path("labels");
                (node == null ? others : clusters).add(labels.path("cluster").asText());
                if (node != null) {
                    instances.put(labels.path("instance").asText(), node);
                }
            }
            if (instances.isEmpty() && !others.contains(context)) {
                throw CtlException.failure(
                        client.url() + " does not scrape any node of this cluster", "raftkvctl monitor check");
            }
            // Generated targets are labeled with the context name, even if Prometheus uses different addresses for the
            // nodes.
            if (instances.isEmpty() || !others.contains(context)) {
                clusters.add(context);
            }
            clusters.remove("");
            return new ClusterLabelFilter(clusters, instances);
        }

        boolean matches(JsonNode labels) {
            return clusters.contains(labels.path("cluster").asText())
                    || nodeOfInstance.containsKey(labels.path("instance").asText());
        }
    }
}
