package io.raftkv.ctl.review;

import io.raftkv.api.HistoryApi;
import io.raftkv.api.HistoryApi.Measure;
import io.raftkv.api.HistoryApi.Step;
import io.raftkv.ctl.past.Forecast;
import io.raftkv.ctl.review.Plot.Mark;
import io.raftkv.ctl.review.Plot.Projection;
import io.raftkv.ctl.review.Plot.Scale;
import io.raftkv.ctl.review.Plot.Series;
import io.raftkv.ctl.review.Plot.Shape;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Which plots a page has, and what is in them. */
final class Plots {
    /** The forecast adds this fraction of the time that is shown. */
    private static final int AHEAD = 2;

    private final Facts facts;
    private final History history;

    Plots(Facts facts) {
        this.facts = facts;
        this.history = facts.current();
    }

    /** They begin where the history does, so that a young cluster fills them too. */
    String html(List<Mark> marks) {
        Instant start = history.highest(Measure.SECONDS).firstKey();
        Instant end = Collections.max(
                List.of(facts.now(), history.highest(Measure.SECONDS).lastKey()));
        TimeAxis axis = new TimeAxis(start, end, facts.zone());
        TimeAxis longer =
                new TimeAxis(start, end.plus(Duration.between(start, end).dividedBy(AHEAD)), facts.zone());
        return plots().stream()
                .filter(plot -> !plot.isEmpty())
                .map(plot -> plot.html(plot.looksAhead() ? longer : axis, history.step(), marks))
                .collect(Collectors.joining());
    }

    private List<Plot> plots() {
        String each = "per " + history.step();
        String slowest = history.step() == Step.HOUR ? "p99, worst minute of each hour" : "p99 per minute";
        return List.of(
                new Plot(
                        "Request rate",
                        "requests per second, all nodes",
                        Scale.NUMBER,
                        List.of(
                                rate("gets", Measure.GETS),
                                rate("puts", Measure.PUTS),
                                rate("deletes", Measure.DELETES),
                                rate("lists", Measure.LISTS))),
                new Plot(
                        "Rejections and errors",
                        "requests " + each,
                        Scale.WHOLE,
                        List.of(
                                count("rejected", Measure.REFUSALS),
                                count("failed", Measure.ERRORS),
                                count("access denied", Measure.DENIALS))),
                new Plot(
                        "Request latency",
                        slowest,
                        Scale.MICROS,
                        List.of(
                                highest("gets", history, Measure.GET_P99_MICROS),
                                highest("puts", history, Measure.PUT_P99_MICROS))),
                new Plot("WAL fsync latency", slowest, Scale.MICROS, ofNodes(Measure.FORCE_P99_MICROS)),
                new Plot("Keys", "total stored", Scale.WHOLE, List.of(highest("keys", history, Measure.KEYS))),
                new Plot(
                        "Data size",
                        "keys and values, and the largest WAL",
                        Scale.BYTES,
                        List.of(
                                highest("keys and values", history, Measure.DATA_BYTES),
                                highest("WAL", history, Measure.LOG_BYTES))),
                freeDisk(),
                new Plot(
                        "Heap usage",
                        "after garbage collection" + heapLimit(),
                        Scale.BYTES,
                        ofNodes(Measure.HEAP_BYTES)),
                new Plot("CPU usage", "agent process; 100% is one core", Scale.PERCENT, ofNodes(Measure.CPU_PERCENT)),
                new Plot(
                        "Network latency",
                        "round trip from the leader to the slowest member",
                        Scale.MICROS,
                        List.of(highest("round trip", history, Measure.ROUND_TRIP_MICROS))));
    }

    private String heapLimit() {
        long limit = history.highest(Measure.HEAP_MAX_BYTES).lastEntry().getValue();
        return limit == 0 ? "" : "; limit " + Words.bytes(limit);
    }

    private Plot freeDisk() {
        SortedMap<String, Forecast> forecasts = facts.diskForecasts();
        List<Series> series = ofNodes(Measure.FREE_BYTES).stream()
                .map(node -> new Series(
                        node.name(), Shape.TROUGHS, node.values(), projection(node.name(), forecasts.get(node.name()))))
                .toList();
        boolean ahead = series.stream().anyMatch(node -> node.projection().isPresent());
        return new Plot(
                "Free disk space",
                ahead ? "with forecast (dashed) and forecast range" : "on the data volume",
                Scale.BYTES,
                series);
    }

    private Optional<Projection> projection(String node, Forecast forecast) {
        if (!(forecast instanceof Forecast.Full full)) {
            return Optional.empty();
        }
        Instant latest = full.latest().orElse(facts.now().plus(Forecast.HORIZON));
        return Optional.of(new Projection(facts.reserveBytes(node), full.earliest(), full.likely(), latest));
    }

    private Series rate(String name, Measure count) {
        NavigableMap<Instant, Long> seconds = history.highest(Measure.SECONDS);
        NavigableMap<Instant, Double> rates = values(history.sums(List.of(count)));
        rates.replaceAll((time, sum) -> sum / Math.max(1, seconds.get(time)));
        return new Series(name, Shape.PEAKS, rates);
    }

    private Series count(String name, Measure count) {
        return new Series(name, Shape.BARS, values(history.sums(List.of(count))));
    }

    private List<Series> ofNodes(Measure measure) {
        return history.nodes().keySet().stream()
                .map(id -> highest(id, history.ofNode(id), measure))
                .toList();
    }

    private static Series highest(String name, History of, Measure measure) {
        NavigableMap<Instant, Double> values = values(of.highest(measure));
        if (measure.kind() == HistoryApi.Kind.TIME || measure == Measure.HEAP_BYTES) {
            values.values().removeIf(value -> value == 0); // nothing was measured
        }
        return new Series(name, Shape.PEAKS, values);
    }

    private static NavigableMap<Instant, Double> values(NavigableMap<Instant, Long> figures) {
        NavigableMap<Instant, Double> values = new TreeMap<>();
        figures.forEach((time, figure) -> values.put(time, figure.doubleValue()));
        return values;
    }
}
