package io.raftkv.ctl.feature.bench;

import java.util.List;

/** @param partSeconds how long each part takes */
record BenchSettings(double partSeconds, int valueBytes, List<Integer> clients) {
    BenchSettings {
        clients = List.copyOf(clients);
    }
}
