package io.raftkv.ctl.cli;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;

/** Interprets key prefixes on the command line, and warns about those that are probably mistakes. */
public final class KeyPrefixResolver {
    private KeyPrefixResolver() {}

    /**
     * Accepts {@code PREFIX}, {@code --prefix PREFIX}, and etcdctl's {@code PREFIX --prefix}.
     *
     * @param argument the positional argument, or {@code null}
     * @param option the value of {@code --prefix}: empty if it has none, {@code null} if the option is absent
     */
    public static Optional<String> choose(Invocation invocation, String argument, String option) {
        if (argument != null && option != null && !option.isEmpty()) {
            throw CtlException.usage("specify the prefix either as an argument or with --prefix, not both");
        }
        Optional<String> prefix = Optional.ofNullable(argument != null ? argument : option);
        prefix.ifPresent(text -> warnIfPattern(invocation, text));
        return prefix;
    }

    /** Warns about a prefix that looks like a glob or a list. It stays valid, because keys may contain any character. */
    public static void warnIfPattern(Invocation invocation, String prefix) {
        String literal = "the prefix '" + prefix + "' is matched literally: ";
        if (prefix.contains("*")) {
            invocation.warn(
                    literal + "* is not a wildcard; did you mean '" + prefix.substring(0, prefix.indexOf('*')) + "'?");
        } else if (prefix.contains(",")) {
            invocation.warn(literal + "a comma does not separate prefixes; specify each prefix separately");
        } else if (!prefix.strip().equals(prefix)) {
            invocation.warn(literal + "it begins or ends with whitespace");
        }
    }

    /** Warns about a key that looks like a prefix, for commands that accept both. */
    public static void warnIfPrefix(Invocation invocation, String key) {
        if (key.endsWith("/") || key.endsWith("/*")) {
            invocation.warn("'" + key + "' names a single key; for all keys below it, use "
                    + option(key.substring(0, key.lastIndexOf('/') + 1)));
        }
    }

    /** Returns the option that selects a prefix. A separate word that begins with a dash would be another option. */
    public static String option(String prefix) {
        return command(prefix.startsWith("-") ? "--prefix=%s" : "--prefix %s", prefix);
    }
}
