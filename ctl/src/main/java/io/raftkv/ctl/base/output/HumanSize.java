package io.raftkv.ctl.base.output;

import io.raftkv.config.ValueParsers;
import io.raftkv.util.ByteSizeFormat;
import io.raftkv.util.Check;

/** Parses and formats human-readable byte sizes. Output uses powers of 1024, such as {@code 1.2GiB}. */
public final class HumanSize {
    private HumanSize() {}

    /**
     * Parses a size. {@code 20MiB} and {@code 20M} use powers of 1024, and {@code 20MB} uses powers of 1000.
     *
     * @return the size in bytes
     * @throws IllegalArgumentException if the text is not a number with a unit up to TiB, or is ambiguous, like
     *     {@code 1.000 MB}
     */
    public static long parse(String text) {
        ValueParsers.ambiguityWarning(text).ifPresent(message -> {
            throw new IllegalArgumentException(message);
        });
        try {
            Check.argument(!text.strip().matches("\\d*"), "a number without a unit");
            return ValueParsers.sizeBytes(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + text + "' is not a size; use a value such as 500KiB or 20MiB", e);
        }
    }

    public static String format(long bytes) {
        return ByteSizeFormat.format(bytes);
    }
}
