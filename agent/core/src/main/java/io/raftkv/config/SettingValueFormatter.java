package io.raftkv.config;

import io.raftkv.util.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Formats setting values canonically, so that equal values have the same text however they were written. */
final class SettingValueFormatter {
    private static final int FINGERPRINT_BYTES = 2;
    private static final String AUTO = "auto";

    private SettingValueFormatter() {}

    /**
     * Returns a value's canonical form.
     *
     * @throws IllegalArgumentException if the value is invalid; the message describes valid values
     */
    static <T> String of(ConfigKey<T> key, String input) {
        if (key == ConfigKeys.MEMORY) {
            return input.equals(AUTO)
                    ? AUTO
                    : ValueParsers.formatSize(
                            ValueParsers.size(0, Long.MAX_VALUE).parse(input));
        }
        return of(key.parser().parse(input), ConfigKeys.isSize(key));
    }

    private static String of(Object value, boolean isSize) {
        if (value instanceof Duration duration) {
            return ValueParsers.formatDuration(duration);
        }
        if (value instanceof Secret secret) {
            return fingerprint(secret);
        }
        return isSize ? ValueParsers.formatSize((Long) value) : String.valueOf(value);
    }

    /**
     * Returns a fingerprint that distinguishes secrets while exposing only 16 bits of a digest. Two different secrets
     * collide with a probability of 1 in 65,536.
     */
    static String fingerprint(Secret secret) {
        return "***"
                + Sha256.of(secret.value().getBytes(StandardCharsets.UTF_8)).substring(0, 2 * FINGERPRINT_BYTES);
    }
}
