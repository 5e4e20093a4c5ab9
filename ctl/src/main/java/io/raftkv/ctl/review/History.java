package io.raftkv.ctl.review;

import io.raftkv.api.HistoryApi.Measure;
import io.raftkv.api.HistoryApi.Sample;
import io.raftkv.api.HistoryApi.Step;
import io.raftkv.ctl.past.NodePast;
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
 * What all nodes remember of one stretch of time, seen together.
 *
 * @param nodes the samples of each node, the oldest first
 */
record History(Step step, SortedMap<String, List<Sample>> nodes) {
    static final List<Measure> REQUESTS = List.of(Measure.GETS, Measure.PUTS, Measure.DELETES, Measure.LISTS);
    static final List<Measure> FAILURES = List.of(Measure.REFUSALS, Measure.ERRORS);

    static History of(Step step, List<NodePast> pasts) {
        SortedMap<String, List<Sample>> nodes = new TreeMap<>();
        pasts.forEach(past -> nodes.put(past.id(), past.samples()));
        return new History(step, nodes);
    }

    /** The samples that begin at this time or later. */
    History from(Instant time) {
        return only(sample -> !sample.time().isBefore(time));
    }

    History before(Instant time) {
        return only(sample -> sample.time().isBefore(time));
    }

    private History only(Predicate<Sample> wanted) {
        SortedMap<String, List<Sample>> part = new TreeMap<>();
        nodes.forEach(
                (id, samples) -> part.put(id, samples.stream().filter(wanted).toList()));
        return new History(step, part);
    }

    boolean isEmpty() {
        return nodes.values().stream().allMatch(List::isEmpty);
    }

    long sum(List<Measure> measures) {
        return sums(measures).values().stream().mapToLong(Long::longValue).sum();
    }

    /** For each minute or hour in which any node ran, the sum over all nodes. */
    NavigableMap<Instant, Long> sums(List<Measure> measures) {
        return merged(sample -> measures.stream().mapToLong(sample::get).sum(), Long::sum);
    }

    /** For each minute or hour in which any node ran, the highest figure of all nodes. */
    NavigableMap<Instant, Long> highest(Measure measure) {
        return merged(sample -> sample.get(measure), Math::max);
    }

    private NavigableMap<Instant, Long> merged(ToLongFunction<Sample> figure, BinaryOperator<Long> both) {
        NavigableMap<Instant, Long> merged = new TreeMap<>();
        nodes.values()
                .forEach(samples -> samples.forEach(each -> merged.merge(each.time(), figure.applyAsLong(each), both)));
        return merged;
    }

    /** The median of a time, over the minutes or hours in which there was something to measure; 0 without any. */
    long usual(Measure time) {
        List<Long> sorted = highest(time).values().stream()
                .filter(micros -> micros > 0)
                .sorted()
                .toList();
        return sorted.isEmpty() ? 0 : sorted.get((sorted.size() - 1) / 2);
    }

    Optional<Map.Entry<Instant, Long>> peak(Measure measure) {
        return highest(measure).entrySet().stream()
                .filter(each -> each.getValue() > 0)
                .max(Map.Entry.comparingByValue());
    }

    /** Each node counts the same change, unless it was down. */
    long leaderChanges() {
        return highest(Measure.LEADER_CHANGES).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    History ofNode(String id) {
        return new History(step, new TreeMap<>(Map.of(id, nodes.getOrDefault(id, List.of()))));
    }

    /** By how much a state has changed in a week, on average; empty for less than a day. */
    Optional<Long> perWeek(Measure state) {
        NavigableMap<Instant, Long> figures = highest(state);
        long hours = figures.isEmpty()
                ? 0
                : Duration.between(figures.firstKey(), figures.lastKey()).toHours();
        if (hours < Duration.ofDays(1).toHours()) {
            return Optional.empty();
        }
        long change = figures.lastEntry().getValue() - figures.firstEntry().getValue();
        return Optional.of(
                Math.round((double) change / hours * Duration.ofDays(7).toHours()));
    }
}
