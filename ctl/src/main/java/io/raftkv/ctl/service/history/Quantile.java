package io.raftkv.ctl.service.history;

import java.util.stream.DoubleStream;

/** Computes quantiles, which are robust against outliers. */
final class Quantile {
    private Quantile() {}

    /** Returns the quantile for {@code quantile} (0 to 1), or 0 if there are no values. */
    static double of(DoubleStream values, double quantile) {
        double[] sorted = values.sorted().toArray();
        if (sorted.length == 0) {
            return 0;
        }
        double position = quantile * (sorted.length - 1);
        double below = sorted[(int) Math.floor(position)];
        return below + (sorted[(int) Math.ceil(position)] - below) * (position - Math.floor(position));
    }

    static double median(DoubleStream values) {
        return of(values, 0.5);
    }
}
