package io.raftkv.ctl.base.host;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Quotes arguments into a line that a POSIX shell parses back into the same arguments (POSIX.1-2017, Shell Command
 * Language, 2.2.2). This is needed because {@code ssh} joins its arguments with spaces and the remote shell splits
 * them.
 */
public final class PosixQuoting {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_@%+:,./-]+");

    private PosixQuoting() {}

    static String line(List<String> arguments) {
        return arguments.stream().map(PosixQuoting::argument).collect(Collectors.joining(" "));
    }

    /** Quotes one argument. Inside single quotes, only the single quote is special. */
    public static String argument(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
