package io.raftkv.ctl.feature.bench;

import java.util.List;

/**
 * The parameters of a benchmark run.
 *
 * @param partSeconds the duration of each measurement
 */
record BenchSettings(double partSeconds, int valueBytes, List<Integer> clients) {
    BenchSettings {
        clients = List.copyOf(clients);
    }
}
