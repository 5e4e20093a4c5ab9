package io.raftkv.ctl.review;

/** How a series is drawn, and which value is kept where several fall into one column. */
enum SeriesShape {
    PEAKS,
    TROUGHS,
    BARS
}
