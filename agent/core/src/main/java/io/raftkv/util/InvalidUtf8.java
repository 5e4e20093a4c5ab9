package io.raftkv.util;

import java.util.List;
import java.util.Optional;

/**
 * Text that came in as bytes which are no UTF-8. Java puts U+FFFD in place of each such character, so that different keys
 * and files would get the same name.
 */
public final class InvalidUtf8 {
    private static final char REPLACEMENT = '\uFFFD';

    private InvalidUtf8() {}

    public static boolean isIn(String text) {
        return text.indexOf(REPLACEMENT) >= 0;
    }

    /**
     * Looks at what a program was started with.
     *
     * @return which argument cannot be used and why, without its text, which may be secret; empty if all is well
     */
    public static Optional<String> checkArguments(List<String> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            if (isIn(arguments.get(i))) {
                return Optional.of("argument " + (i + 1) + " is not valid UTF-8");
            }
        }
        return Optional.empty();
    }
}
