package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import java.util.Optional;

/**
 * @param maxStreams empty for as many as the machine bears
 * @param historyBytes 0 switches watches off
 */
public record WatchConfig(Optional<Integer> maxStreams, long historyBytes) {
    static WatchConfig of(Settings settings) {
        return new WatchConfig(settings.optional(WATCH_MAX_STREAMS), settings.value(WATCH_HISTORY));
    }
}
