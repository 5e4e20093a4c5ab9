package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.util.function.Supplier;

/** What an operator has typed: where it is refused with an {@link IllegalArgumentException}, that is a usage error. */
public final class OptionValues {
    private OptionValues() {}

    /** For a parser whose message says what was meant. */
    public static <T> T parse(Supplier<T> parser) {
        return parse(null, parser);
    }

    /** @param option that the message begins with */
    public static <T> T parse(String option, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, (option == null ? "" : option + ": ") + e.getMessage(), null, e);
        }
    }
}
