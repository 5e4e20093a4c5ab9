package io.raftkv.ctl.feature.report;

import java.time.Instant;

/** An event marker that is drawn above a chart's lines. */
record ChartMarker(Instant time, boolean trouble, String label) {}
