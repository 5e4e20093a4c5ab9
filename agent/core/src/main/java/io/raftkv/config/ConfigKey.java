package io.raftkv.config;

import java.util.Locale;

/**
 * The definition of one configuration key.
 *
 * @param name the full name, such as {@code raft.node_id}
 * @param defaultText the default in configuration syntax; empty if it is derived or absent
 * @param defaultShown the default as shown in the documentation
 * @param meaning a one-line description for the documentation
 */
record ConfigKey<T>(String name, String defaultText, String defaultShown, ValueParser<T> parser, String meaning) {
    private static final String ENVIRONMENT_PREFIX = "RAFTKV_";
    private static final String ENVIRONMENT_SEPARATOR = "__";

    /** Returns the key's environment variable, such as {@code RAFTKV_RAFT__TLS__KEY} for {@code raft.tls.key}. */
    String environmentName() {
        return variableOf(name);
    }

    static String variableOf(String name) {
        return ENVIRONMENT_PREFIX + name.replace(".", ENVIRONMENT_SEPARATOR).toUpperCase(Locale.ROOT);
    }

    /** Returns whether a variable has the prefix and double underscore that mark it as a configuration key. */
    static boolean looksLikeEnvironmentName(String variable) {
        return variable.startsWith(ENVIRONMENT_PREFIX) && variable.contains(ENVIRONMENT_SEPARATOR);
    }

    /** Converts a variable name to a key name, without checking that the key exists. */
    static String nameOfVariable(String variable) {
        return variable.substring(ENVIRONMENT_PREFIX.length())
                .replace(ENVIRONMENT_SEPARATOR, ".")
                .toLowerCase(Locale.ROOT);
    }
}
