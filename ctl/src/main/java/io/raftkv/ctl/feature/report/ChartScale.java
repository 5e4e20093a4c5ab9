package io.raftkv.ctl.feature.report;

import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** The scale of a chart's value axis, which determines its ticks and labels. */
enum ChartScale {
    NUMBER,
    /** Integer counts, with no fractional ticks. */
    WHOLE,
    PERCENT,
    BYTES,
    /** Logarithmic, so that one slow minute does not flatten a month. */
    MICROS;

    private static final int GRID_LINES_MAX = 4;

    String label(double value) {
        return switch (this) {
            case NUMBER, WHOLE -> ReportValueFormat.rounded(value);
            case PERCENT -> ReportValueFormat.rounded(value) + "%";
            case BYTES -> ReportValueFormat.bytes(value);
            case MICROS -> ReportValueFormat.micros(value);
        };
    }

    /** Returns round, evenly spaced tick values from bottom to top. */
    List<Double> ticks(double lowest, double highest) {
        if (this == MICROS) {
            int first = (int) Math.floor(Math.log10(lowest));
            int last = Math.max(first + 1, (int) Math.ceil(Math.log10(highest)));
            return IntStream.rangeClosed(first, last)
                    .mapToObj(power -> Math.pow(10, power))
                    .toList();
        }
        double top = highest > 0 ? highest : 1;
        double unit = this == BYTES ? Math.pow(1024, Math.floor(Math.log(top) / Math.log(1024))) : 1;
        double least = Math.max(top / unit / GRID_LINES_MAX, this == NUMBER || unit > 1 ? 0 : 1);
        double decade = Math.pow(10, Math.floor(Math.log10(least)));
        double step = unit
                * DoubleStream.of(decade, 2 * decade, 5 * decade, 10 * decade)
                        .filter(round -> round >= least)
                        .findFirst()
                        .orElseThrow();
        return IntStream.rangeClosed(0, (int) Math.ceil(top / step))
                .mapToObj(i -> i * step)
                .toList();
    }
}
