package io.raftkv.ctl.feature.report;

import java.time.Instant;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * One named data series in a chart.
 *
 * @param values the samples; a missing minute or hour leaves a gap in the line
 */
record ChartSeries(
        String name, SeriesShape shape, NavigableMap<Instant, Double> values, Optional<ChartForecast> projection) {
    ChartSeries(String name, SeriesShape shape, NavigableMap<Instant, Double> values) {
        this(name, shape, values, Optional.empty());
    }
}
