package io.raftkv.util;

import java.util.List;
import java.util.Optional;

/**
 * Detects text that was decoded from invalid UTF-8. Java replaces each invalid sequence with U+FFFD, which would give
 * different keys or files the same name.
 */
public final class InvalidUtf8Detector {
    private static final char REPLACEMENT = '\uFFFD';

    private InvalidUtf8Detector() {}

    public static boolean isIn(String text) {
        return text.indexOf(REPLACEMENT) >= 0;
    }

    /**
     * Checks command-line arguments.
     *
     * @return a message that identifies the invalid argument without quoting it, because it may be secret; empty if all
     *     are valid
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
