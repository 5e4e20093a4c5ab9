package io.raftkv.config;

import io.raftkv.util.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Values as text, the same text for the same value however it was written. */
final class SettingFormat {
    private static final int FINGERPRINT_BYTES = 2;
    private static final String AUTO = "auto";

    private SettingFormat() {}

    /** @throws IllegalArgumentException saying what would be valid */
    static <T> String of(ConfigKey<T> key, String input) {
        if (key == ConfigKeys.MEMORY) {
            return input.equals(AUTO)
                    ? AUTO
                    : ValueParsers.formatSize(
                            ValueParsers.size(0, Long.MAX_VALUE).parse(input));
        }
        return of(key.parser().parse(input), key.isSize());
    }

    private static String of(Object value, boolean isSize) {
        if (value instanceof Duration duration) {
            return ValueParsers.formatDuration(duration);
        }
        if (value instanceof ListenAddress address) {
            return address.host() + ":" + address.port();
        }
        if (value instanceof Secret secret) {
            return fingerprint(secret);
        }
        return isSize ? ValueParsers.formatSize((Long) value) : String.valueOf(value);
    }

    /**
     * Tells secrets apart without revealing them. Somebody who guesses can learn only sixteen bits of a digest. Two
     * different secrets look equal once in 65536 times.
     */
    static String fingerprint(Secret secret) {
        return "***"
                + Sha256.of(secret.value().getBytes(StandardCharsets.UTF_8)).substring(0, 2 * FINGERPRINT_BYTES);
    }
}
