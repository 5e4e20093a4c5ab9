package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The recorded metrics of all nodes over one time range.
 *
 * @param nodes each node's samples, oldest first
 */
record ClusterMetricsHistory(HistoryResolution step, SortedMap<String, List<HistorySample>> nodes) {
    static final List<HistoryMetric> REQUESTS =
            List.of(HistoryMetric.GETS, HistoryMetric.PUTS, HistoryMetric.DELETES, HistoryMetric.LISTS);
    static final List<HistoryMetric> FAILURES = List.of(HistoryMetric.REFUSALS, HistoryMetric.ERRORS);

    static ClusterMetricsHistory of(HistoryResolution historyResolution, List<NodeHistory> histories) {
        SortedMap<String, List<HistorySample>> nodes = new TreeMap<>();
        histories.forEach(nodeHistory -> nodes.put(nodeHistory.id(), nodeHistory.samples()));
        return new ClusterMetricsHistory(historyResolution, nodes);
    }

    /** Returns the samples that begin at or after the given time. */
    ClusterMetricsHistory from(Instant time) {
        return filter(sample -> !sample.time().isBefore(time));
    }

    ClusterMetricsHistory before(Instant time) {
        return filter(sample -> sample.time().isBefore(time));
    }

    private ClusterMetricsHistory filter(Predicate<HistorySample> predicate) {
        SortedMap<String, List<HistorySample>> part = new TreeMap<>();
        nodes.forEach(
                (id, samples) -> part.put(id, samples.stream().filter(predicate).toList()));
        return new ClusterMetricsHistory(step, part);
    }

    boolean isEmpty() {
        return nodes.values().stream().allMatch(List::isEmpty);
    }

    long sum(List<HistoryMetric> measures) {
        return sums(measures).values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the sum across nodes for each minute or hour in which any node ran. */
    NavigableMap<Instant, Long> sums(List<HistoryMetric> measures) {
        return merged(sample -> measures.stream().mapToLong(sample::get).sum(), Long::sum);
    }

    /** Returns the maximum across nodes for each minute or hour in which any node ran. */
    NavigableMap<Instant, Long> highest(HistoryMetric historyMetric) {
        return merged(sample -> sample.get(historyMetric), Math::max);
    }

    private NavigableMap<Instant, Long> merged(ToLongFunction<HistorySample> extractor, BinaryOperator<Long> combiner) {
        NavigableMap<Instant, Long> merged = new TreeMap<>();
        nodes.values()
                .forEach(samples ->
                        samples.forEach(each -> merged.merge(each.time(), extractor.applyAsLong(each), combiner)));
        return merged;
    }

    /** Returns a latency metric's median over the intervals that have measurements, or 0 if there are none. */
    long median(HistoryMetric time) {
        List<Long> sorted = highest(time).values().stream()
                .filter(micros -> micros > 0)
                .sorted()
                .toList();
        return sorted.isEmpty() ? 0 : sorted.get((sorted.size() - 1) / 2);
    }

    Optional<Map.Entry<Instant, Long>> peak(HistoryMetric historyMetric) {
        return highest(historyMetric).entrySet().stream()
                .filter(each -> each.getValue() > 0)
                .max(Map.Entry.comparingByValue());
    }

    /** Counts leader changes using the maximum across nodes, because every running node counts the same change. */
    long leaderChanges() {
        return highest(HistoryMetric.LEADER_CHANGES).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    ClusterMetricsHistory ofNode(String id) {
        return new ClusterMetricsHistory(step, new TreeMap<>(Map.of(id, nodes.getOrDefault(id, List.of()))));
    }

    /** Returns a gauge's average change per week, or empty with less than a day of data. */
    Optional<Long> changePerWeek(HistoryMetric gauge) {
        NavigableMap<Instant, Long> values = highest(gauge);
        long hours = values.isEmpty()
                ? 0
                : Duration.between(values.firstKey(), values.lastKey()).toHours();
        if (hours < Duration.ofDays(1).toHours()) {
            return Optional.empty();
        }
        long change = values.lastEntry().getValue() - values.firstEntry().getValue();
        return Optional.of(
                Math.round((double) change / hours * Duration.ofDays(7).toHours()));
    }
}
