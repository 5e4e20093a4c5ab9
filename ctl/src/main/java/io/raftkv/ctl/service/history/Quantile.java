package io.raftkv.ctl.service.history;

import java.util.stream.DoubleStream;

/** Figures that a few odd values do not move. */
final class Quantile {
    private Quantile() {}

    /** The value that {@code quantile} (0 to 1) of the values are below; 0 if there are none. */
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
