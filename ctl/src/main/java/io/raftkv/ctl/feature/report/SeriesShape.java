package io.raftkv.ctl.feature.report;

/** The drawing style of a series, which also selects the value to keep when several fall into one column. */
enum SeriesShape {
    PEAKS,
    TROUGHS,
    BARS
}
