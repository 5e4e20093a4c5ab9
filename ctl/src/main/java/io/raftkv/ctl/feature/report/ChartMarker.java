package io.raftkv.ctl.feature.report;

import java.time.Instant;

/** An event, shown above the lines. */
record ChartMarker(Instant time, boolean trouble, String words) {}
