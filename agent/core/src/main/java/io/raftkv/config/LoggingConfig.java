package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import java.time.Duration;

/**
 * The logging settings.
 *
 * @param access whether to log one line per request
 */
public record LoggingConfig(String level, String format, Duration slowThreshold, boolean access) {
    static LoggingConfig of(SettingsParser settings) {
        return new LoggingConfig(
                settings.value(LOG_LEVEL),
                settings.value(LOG_FORMAT),
                settings.value(SLOW_THRESHOLD),
                settings.value(LOG_ACCESS));
    }
}
