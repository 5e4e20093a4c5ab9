package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryResolution;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A time series chart that is rendered as SVG. Lines scale to any width while labels keep their size, so the chart fits
 * a phone without scripts.
 *
 * @param about a description of the values and their unit
 */
record SvgChart(String title, String about, ChartScale scale, List<ChartSeries> series) {
    /** The maximum number of points per line, regardless of the time range. */
    static final int COLUMNS = 400;

    private static final int WIDTH = 1000;
    private static final int HEIGHT = 140;
    private static final int COLORS = 7;

    /**
     * A downsampled data point.
     *
     * @param joined whether it connects to the previous point without a gap
     */
    private record Point(int column, Instant time, double value, boolean joined) {}

    boolean hasForecast() {
        return series.stream().anyMatch(each -> each.projection().isPresent());
    }

    boolean isEmpty() {
        return series.stream().allMatch(each -> each.values().isEmpty());
    }

    String html(TimeAxis axis, HistoryResolution historyResolution, List<ReportEvent> marks) {
        DoubleSummaryStatistics range = series.stream()
                .flatMap(each -> each.values().values().stream())
                .mapToDouble(Double::doubleValue)
                .summaryStatistics();
        List<Double> ticks = scale.ticks(range.getMin(), range.getMax());
        StringBuilder html = new StringBuilder("<figure><figcaption><b>" + HtmlFormat.text(title) + "</b><span>"
                + HtmlFormat.text(about) + "</span></figcaption>\n<div class=\"plot\"><svg role=\"img\" aria-label=\""
                + HtmlFormat.text(title + ", maximum " + scale.label(range.getMax())) + "\">\n");
        for (double tick : ticks) {
            html.append(HtmlFormat.format(
                    "<line class=\"grid\" x2=\"100%%\" y1=\"%1$.0f\" y2=\"%1$.0f\"/><text class=\"y\" x=\"-8\" y=\"%1$.0f\">%2$s</text>\n",
                    y(tick, ticks), tick == 0 ? "0" : scale.label(tick)));
        }
        axis.ticks()
                .forEach((time, label) -> html.append(HtmlFormat.format(
                        "<line class=\"tick\" x1=\"%1$.1f%%\" x2=\"%1$.1f%%\" y1=\"%2$d\" y2=\"%3$d\"/>"
                                + "<text class=\"x\" x=\"%1$.1f%%\" y=\"%4$d\">%5$s</text>\n",
                        100 * axis.position(time), HEIGHT, HEIGHT + 4, HEIGHT + 18, label)));
        html.append(marks(axis, marks));
        html.append(HtmlFormat.format(
                "<svg class=\"lines\" viewBox=\"0 0 %d %2$d\" height=\"%2$d\" preserveAspectRatio=\"none\">\n",
                WIDTH, HEIGHT));
        StringBuilder legend = new StringBuilder();
        for (int i = 0; i < series.size(); i++) {
            ChartSeries each = series.get(i);
            String color = "c" + i % COLORS;
            html.append("<g class=\"" + color + "\">" + projection(each, axis, ticks)
                    + line(each, axis, historyResolution, ticks) + "</g>\n");
            legend.append("<span><i class=\"" + color + "\"></i>" + HtmlFormat.text(each.name()) + "</span>");
        }
        return html + "</svg></svg></div>\n<p class=\"legend\">" + legend + "</p></figure>\n";
    }

    /** Renders the event markers. Overlapping markers are merged, and problems take precedence. */
    private static String marks(TimeAxis axis, List<ReportEvent> marks) {
        Map<Long, ReportEvent> byPosition = new TreeMap<>();
        marks.forEach(mark -> byPosition.merge(
                Math.round(60 * axis.position(mark.time())), mark, (one, other) -> one.isTrouble() ? one : other));
        return byPosition.values().stream()
                .map(mark -> HtmlFormat.format(
                        "<g class=\"%1$s\"><title>%3$s</title><line x1=\"%2$.1f%%\" x2=\"%2$.1f%%\" y1=\"-6\" y2=\"%4$d\"/>"
                                + "<circle cx=\"%2$.1f%%\" cy=\"-9\" r=\"3\"/></g>\n",
                        mark.isTrouble() ? "trouble" : "change",
                        100 * axis.position(mark.time()),
                        HtmlFormat.text(ReportValueFormat.minute(mark.time(), axis.zone()) + " " + mark.words()),
                        HEIGHT))
                .collect(Collectors.joining());
    }

    private String line(ChartSeries one, TimeAxis axis, HistoryResolution historyResolution, List<Double> ticks) {
        StringBuilder path = new StringBuilder();
        StringBuilder strokes = new StringBuilder();
        List<Point> points = points(one, axis, historyResolution);
        for (int i = 0; i < points.size(); i++) {
            Point point = points.get(i);
            boolean continued = i + 1 < points.size() && points.get(i + 1).joined();
            double y = y(point.value(), ticks);
            String coordinates = HtmlFormat.format("%.0f %.1f", WIDTH * axis.position(point.time()), y);
            if (one.shape() == SeriesShape.BARS) {
                strokes.append(point.value() > 0 ? "M" + coordinates + "V" + HEIGHT : "");
            } else if (point.joined() || continued) {
                path.append(point.joined() ? "L" : "M").append(coordinates);
            } else {
                strokes.append("M" + coordinates + "h0"); // a dot
            }
        }
        return "<path class=\"line\" d=\"" + path + "\"/><path class=\"bars\" d=\"" + strokes + "\"/>";
    }

    private static List<Point> points(ChartSeries one, TimeAxis axis, HistoryResolution historyResolution) {
        List<Point> points = new ArrayList<>();
        Instant expected = null;
        for (Map.Entry<Instant, Double> each : one.values().entrySet()) {
            Instant time = each.getKey();
            Point point =
                    new Point((int) (COLUMNS * axis.position(time)), time, each.getValue(), time.equals(expected));
            Point last = points.isEmpty() ? null : points.get(points.size() - 1);
            if (last != null && last.column() == point.column()) {
                boolean moreExtreme = one.shape() == SeriesShape.TROUGHS
                        ? point.value() < last.value()
                        : point.value() > last.value();
                Point kept = moreExtreme ? point : last;
                points.set(
                        points.size() - 1,
                        new Point(kept.column(), kept.time(), kept.value(), last.joined() && point.joined()));
            } else {
                points.add(point);
            }
            expected = time.plus(historyResolution.length());
        }
        return points;
    }

    private String projection(ChartSeries one, TimeAxis axis, List<Double> ticks) {
        if (one.projection().isEmpty() || one.values().isEmpty()) {
            return "";
        }
        ChartForecast forecast = one.projection().get();
        Map.Entry<Instant, Double> last = one.values().lastEntry();
        String start = HtmlFormat.format("M%.0f %.1f", WIDTH * axis.position(last.getKey()), y(last.getValue(), ticks));
        Function<Instant, String> towards = full -> {
            double secondsUntilFull =
                    Math.max(1, Duration.between(last.getKey(), full).toSeconds());
            double fraction =
                    Math.min(1, Duration.between(last.getKey(), axis.end()).toSeconds() / secondsUntilFull);
            double value = last.getValue() + fraction * (forecast.floor() - last.getValue());
            return HtmlFormat.format("L%.0f %.1f", WIDTH * axis.position(full), y(value, ticks));
        };
        String corner =
                forecast.earliest().isBefore(axis.end()) && forecast.latest().isAfter(axis.end())
                        ? HtmlFormat.format("H%d", WIDTH)
                        : "";
        return "<path class=\"range\" d=\"" + start + towards.apply(forecast.earliest()) + corner
                + towards.apply(forecast.latest()) + "Z\"/><path class=\"line ahead\" d=\"" + start
                + towards.apply(forecast.likely()) + "\"/>";
    }

    private double y(double value, List<Double> ticks) {
        double bottom = ticks.get(0);
        double top = ticks.get(ticks.size() - 1);
        double fraction = scale == ChartScale.MICROS ? Math.log(value / bottom) / Math.log(top / bottom) : value / top;
        return HEIGHT * (1 - Math.min(1, fraction));
    }
}
