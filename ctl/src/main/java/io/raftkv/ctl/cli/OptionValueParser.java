package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;
import java.util.function.Supplier;

/** Parses user input and converts an {@link IllegalArgumentException} to a usage error. */
public final class OptionValueParser {
    private OptionValueParser() {}

    /** Runs a parser whose error message already identifies the input. */
    public static <T> T parse(Supplier<T> parser) {
        return parse(null, parser);
    }

    public static Duration duration(String option, String text) {
        return parse(option, () -> HumanDuration.parse(text));
    }

    /**
     * Runs a parser.
     *
     * @param option the option name that prefixes the error message
     */
    public static <T> T parse(String option, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw CtlException.usage((option == null ? "" : option + ": ") + e.getMessage(), e);
        }
    }
}
