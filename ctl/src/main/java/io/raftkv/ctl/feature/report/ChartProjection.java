package io.raftkv.ctl.feature.report;

import java.time.Instant;

/** When a series is expected to have fallen to {@code floor}: at the earliest, probably, and at the latest. */
record ChartProjection(double floor, Instant earliest, Instant likely, Instant latest) {}
