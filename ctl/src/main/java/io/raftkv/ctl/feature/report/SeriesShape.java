package io.raftkv.ctl.feature.report;

/** How a series is drawn, and which value is kept where several fall into one column. */
enum SeriesShape {
    PEAKS,
    TROUGHS,
    BARS
}
