package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Provides the {@link Baseline} of each {@link Indicator} for a cluster and for each node. Times are converted to this
 * machine's clock.
 */
public final class IndicatorBaselines {
    /** An agent is slow until its code is compiled and its caches are filled. */
    private static final Duration WARM_UP = Duration.ofMinutes(5);

    private final Map<String, Map<Instant, HistorySample>> nodes = new HashMap<>();
    private final Map<Instant, HistorySample> cluster = new HashMap<>();

    /** @param minutes each node's per-minute history */
    public IndicatorBaselines(Iterable<NodeHistory> minutes) {
        for (NodeHistory node : minutes) {
            Map<Instant, HistorySample> warm = new HashMap<>();
            Instant warmFrom = Instant.MIN;
            for (HistorySample minute : node.samples()) {
                if (minute.get(HistoryMetric.STARTS) > 0) {
                    warmFrom = minute.time().plus(WARM_UP);
                }
                if (minute.time().isAfter(warmFrom)) {
                    Instant time = HistoryResolution.MINUTE.startOf(
                            minute.time().plusSeconds(30).minus(node.clockAhead()));
                    warm.put(time, minute);
                    cluster.merge(time, minute, HistorySample::merge);
                }
            }
            nodes.put(node.id(), warm);
        }
    }

    /** Returns the cluster-wide baseline, in which latencies are those of the slowest node. */
    public Baseline ofCluster(Indicator indicator) {
        return baseline(indicator, cluster);
    }

    public Baseline ofNode(String id, Indicator indicator) {
        return baseline(indicator, nodes.getOrDefault(id, Map.of()));
    }

    private Baseline baseline(Indicator indicator, Map<Instant, HistorySample> minutes) {
        NavigableMap<Instant, Long> values = new TreeMap<>();
        minutes.forEach((time, minute) -> {
            if (indicator.isMeasured(minute, cluster.get(time))) {
                values.put(time, indicator.of(minute));
            }
        });
        return new Baseline(indicator, values);
    }
}
