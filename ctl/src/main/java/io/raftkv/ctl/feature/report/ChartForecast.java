package io.raftkv.ctl.feature.report;

import java.time.Instant;

/** The earliest, most likely and latest times at which a series is forecast to fall to {@code floor}. */
record ChartForecast(double floor, Instant earliest, Instant likely, Instant latest) {}
