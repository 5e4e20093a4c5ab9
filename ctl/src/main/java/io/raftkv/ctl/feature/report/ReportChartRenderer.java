package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.MetricAggregation;
import io.raftkv.ctl.service.history.CapacityForecast;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Defines and renders the charts of the HTML report. */
final class ReportChartRenderer {
    /** A forecast extends the time axis by its length divided by this value. */
    private static final int FORECAST_DIVISOR = 2;

    private final ReportData reportData;
    private final ClusterMetricsHistory history;

    ReportChartRenderer(ReportData reportData) {
        this.reportData = reportData;
        this.history = reportData.current();
    }

    /** Renders the charts. The axis starts with the first sample, so that a new cluster's data fills the width. */
    String html(List<ReportEvent> marks) {
        Instant start = history.highest(HistoryMetric.SECONDS).firstKey();
        Instant end = Collections.max(
                List.of(reportData.now(), history.highest(HistoryMetric.SECONDS).lastKey()));
        TimeAxis axis = new TimeAxis(start, end, reportData.zone());
        TimeAxis forecastAxis = new TimeAxis(
                start, end.plus(Duration.between(start, end).dividedBy(FORECAST_DIVISOR)), reportData.zone());
        return charts().stream()
                .filter(svgChart -> !svgChart.isEmpty())
                .map(svgChart -> svgChart.html(svgChart.hasForecast() ? forecastAxis : axis, history.step(), marks))
                .collect(Collectors.joining());
    }

    private List<SvgChart> charts() {
        String each = "per " + history.step();
        String slowest = history.step() == HistoryResolution.HOUR ? "p99, worst minute of each hour" : "p99 per minute";
        return List.of(
                new SvgChart(
                        "Request rate",
                        "requests per second, all nodes",
                        ChartScale.NUMBER,
                        List.of(
                                rate("gets", HistoryMetric.GETS),
                                rate("puts", HistoryMetric.PUTS),
                                rate("deletes", HistoryMetric.DELETES),
                                rate("lists", HistoryMetric.LISTS))),
                new SvgChart(
                        "Rejections and errors",
                        "requests " + each,
                        ChartScale.WHOLE,
                        List.of(
                                count("rejected", HistoryMetric.REFUSALS),
                                count("failed", HistoryMetric.ERRORS),
                                count("access denied", HistoryMetric.DENIALS))),
                new SvgChart(
                        "Request latency",
                        slowest,
                        ChartScale.MICROS,
                        List.of(
                                highest("gets", history, HistoryMetric.GET_P99_MICROS),
                                highest("puts", history, HistoryMetric.PUT_P99_MICROS))),
                new SvgChart("WAL fsync latency", slowest, ChartScale.MICROS, ofNodes(HistoryMetric.FORCE_P99_MICROS)),
                new SvgChart(
                        "Keys",
                        "total stored",
                        ChartScale.WHOLE,
                        List.of(highest("keys", history, HistoryMetric.KEYS))),
                new SvgChart(
                        "Data size",
                        "keys and values, and the largest WAL",
                        ChartScale.BYTES,
                        List.of(
                                highest("keys and values", history, HistoryMetric.DATA_BYTES),
                                highest("WAL", history, HistoryMetric.LOG_BYTES))),
                freeDisk(),
                new SvgChart(
                        "Heap usage",
                        "after garbage collection" + heapLimit(),
                        ChartScale.BYTES,
                        ofNodes(HistoryMetric.HEAP_BYTES)),
                new SvgChart(
                        "CPU usage",
                        "agent process; 100% is one core",
                        ChartScale.PERCENT,
                        ofNodes(HistoryMetric.CPU_PERCENT)),
                new SvgChart(
                        "Network latency",
                        "round trip from the leader to the slowest member",
                        ChartScale.MICROS,
                        List.of(highest("round trip", history, HistoryMetric.ROUND_TRIP_MICROS))));
    }

    private String heapLimit() {
        long limit = history.highest(HistoryMetric.HEAP_MAX_BYTES).lastEntry().getValue();
        return limit == 0 ? "" : "; limit " + ReportValueFormat.bytes(limit);
    }

    private SvgChart freeDisk() {
        SortedMap<String, CapacityForecast> forecasts = reportData.diskForecasts();
        List<ChartSeries> series = ofNodes(HistoryMetric.FREE_BYTES).stream()
                .map(node -> new ChartSeries(
                        node.name(),
                        SeriesShape.TROUGHS,
                        node.values(),
                        projection(node.name(), forecasts.get(node.name()))))
                .toList();
        boolean hasForecast = series.stream().anyMatch(node -> node.projection().isPresent());
        return new SvgChart(
                "Free disk space",
                hasForecast ? "with forecast (dashed) and forecast range" : "on the data volume",
                ChartScale.BYTES,
                series);
    }

    private Optional<ChartForecast> projection(String node, CapacityForecast forecast) {
        if (!(forecast instanceof CapacityForecast.Full full)) {
            return Optional.empty();
        }
        Instant latest = full.latest().orElse(reportData.now().plus(CapacityForecast.HORIZON));
        return Optional.of(new ChartForecast(reportData.reserveBytes(node), full.earliest(), full.likely(), latest));
    }

    private ChartSeries rate(String name, HistoryMetric count) {
        NavigableMap<Instant, Long> seconds = history.highest(HistoryMetric.SECONDS);
        NavigableMap<Instant, Double> rates = values(history.sums(List.of(count)));
        rates.replaceAll((time, sum) -> sum / Math.max(1, seconds.get(time)));
        return new ChartSeries(name, SeriesShape.PEAKS, rates);
    }

    private ChartSeries count(String name, HistoryMetric count) {
        return new ChartSeries(name, SeriesShape.BARS, values(history.sums(List.of(count))));
    }

    private List<ChartSeries> ofNodes(HistoryMetric historyMetric) {
        return history.nodes().keySet().stream()
                .map(id -> highest(id, history.ofNode(id), historyMetric))
                .toList();
    }

    private static ChartSeries highest(String name, ClusterMetricsHistory of, HistoryMetric historyMetric) {
        NavigableMap<Instant, Double> values = values(of.highest(historyMetric));
        if (historyMetric.kind() == MetricAggregation.TIME || historyMetric == HistoryMetric.HEAP_BYTES) {
            values.values().removeIf(value -> value == 0); // nothing was measured
        }
        return new ChartSeries(name, SeriesShape.PEAKS, values);
    }

    private static NavigableMap<Instant, Double> values(NavigableMap<Instant, Long> samples) {
        NavigableMap<Instant, Double> values = new TreeMap<>();
        samples.forEach((time, value) -> values.put(time, value.doubleValue()));
        return values;
    }
}
