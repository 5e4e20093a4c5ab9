package io.raftkv.api.kv;

import java.util.Optional;

/** The text form of a key's flags, an unsigned 64-bit number. JSON carries it as a string, which no parser rounds. */
public final class KeyFlags {
    /** The name of the query parameter and of the JSON field. */
    public static final String NAME = "flags";
    /** The response header that gives a key's flags, unless they are 0. */
    public static final String HEADER = "X-Raftkv-Flags";

    public static final String RANGE = "a whole number from 0 to 18446744073709551615";

    private KeyFlags() {}

    /** Returns {@code null} for 0, which is omitted from all output. */
    public static String format(long flags) {
        return flags == 0 ? null : Long.toUnsignedString(flags);
    }

    /** Returns empty unless the text is {@value #RANGE}. */
    public static Optional<Long> parse(String text) {
        try {
            return Optional.of(Long.parseUnsignedLong(text));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
