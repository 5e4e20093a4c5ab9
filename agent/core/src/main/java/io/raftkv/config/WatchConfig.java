package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import java.util.Optional;

/**
 * The watch settings.
 *
 * @param maxStreams empty to derive the limit from the host's resources
 * @param historyBytes the watch buffer's size; 0 disables watches
 */
public record WatchConfig(Optional<Integer> maxStreams, long historyBytes) {
    static WatchConfig of(SettingsParser settings) {
        return new WatchConfig(settings.optional(WATCH_MAX_STREAMS), settings.value(WATCH_HISTORY));
    }
}
