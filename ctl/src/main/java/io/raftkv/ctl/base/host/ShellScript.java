package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Loads the shell scripts in {@code io/raftkv/ctl/scripts}, which run with {@code sh -c}. Pass values as arguments, and
 * secrets on standard input.
 */
public final class ShellScript {
    private static final Pattern SOURCE_LINE = Pattern.compile("(?m)^\\. \\./(\\S+)\n");

    private ShellScript() {}

    /** Returns a script's text. A line {@code . ./FILE} is replaced by that file, because a host does not have it. */
    public static String load(String file) {
        try (InputStream in = ShellScript.class.getResourceAsStream("/io/raftkv/ctl/scripts/" + file)) {
            Objects.requireNonNull(in, "the script " + file + " is missing from this build");
            return SOURCE_LINE
                    .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .replaceAll(line -> Matcher.quoteReplacement(load(line.group(1))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
