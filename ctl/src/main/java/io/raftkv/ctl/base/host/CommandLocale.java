package io.raftkv.ctl.base.host;

import java.util.Map;

/**
 * The environment in which programs give messages that can be recognised, and still read names and keys as they are. In
 * plain {@code C} a Java program takes every letter beyond ASCII for a question mark.
 */
final class CommandLocale {
    private static final String LOCALE = "C.UTF-8";
    /** Without it, {@code LANGUAGE} would win over every locale but plain {@code C} (gettext(3)). */
    private static final String UNTRANSLATED = "C";

    static final String SCRIPT = "LC_ALL=" + LOCALE + " LANGUAGE=" + UNTRANSLATED + "; export LC_ALL LANGUAGE; ";

    private CommandLocale() {}

    static void applyTo(Map<String, String> environment) {
        environment.put("LC_ALL", LOCALE);
        environment.put("LANGUAGE", UNTRANSLATED);
    }
}
