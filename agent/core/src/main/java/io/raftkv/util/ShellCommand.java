package io.raftkv.util;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds command lines that a POSIX shell parses back into the same arguments (POSIX.1-2024, Shell Command Language,
 * 2.2). Every command that is printed for an operator, or passed to {@code ssh}, gets its arguments here.
 */
public final class ShellCommand {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_@%+:,./-]+");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private ShellCommand() {}

    /**
     * Returns a command to print. Each {@code %s} of the template becomes one quoted word, or one word for each element
     * of a collection.
     */
    public static String command(String template, Object... arguments) {
        return template.formatted(Stream.of(arguments).map(ShellCommand::words).toArray());
    }

    private static String words(Object argument) {
        return argument instanceof Collection<?> several
                ? several.stream().map(ShellCommand::words).collect(Collectors.joining(" "))
                : printable(argument.toString());
    }

    /** Output escapes control characters, which would change a single-quoted word, so such a word is dollar-quoted. */
    private static String printable(String word) {
        if (!INVISIBLE.matcher(word).find()) {
            return quote(word);
        }
        StringBuilder quoted = new StringBuilder("$'");
        for (byte next : word.getBytes(StandardCharsets.UTF_8)) {
            boolean literal = next >= ' ' && next <= '~' && next != '\'' && next != '\\';
            quoted.append(literal ? String.valueOf((char) next) : "\\%03o".formatted(next & 0xff));
        }
        return quoted.append('\'').toString();
    }

    /** Returns a line for any {@code sh} to run. {@code ssh} joins its arguments, and the remote shell splits them. */
    public static String line(List<String> arguments) {
        return arguments.stream().map(ShellCommand::quote).collect(Collectors.joining(" "));
    }

    /** Quotes one word for any {@code sh}. Inside single quotes, only the single quote is special. */
    public static String quote(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
