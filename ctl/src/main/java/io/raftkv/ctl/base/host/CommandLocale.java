package io.raftkv.ctl.base.host;

import java.util.Map;

/**
 * Sets a locale in which programs print untranslated, parseable messages and still read UTF-8 names and keys. In the
 * plain {@code C} locale, Java turns non-ASCII characters into question marks.
 */
final class CommandLocale {
    private static final String LOCALE = "C.UTF-8";
    /** The value for {@code LANGUAGE}, which overrides every locale except plain {@code C} (gettext(3)). */
    private static final String UNTRANSLATED = "C";

    static final String SCRIPT = "LC_ALL=" + LOCALE + " LANGUAGE=" + UNTRANSLATED + "; export LC_ALL LANGUAGE; ";

    private CommandLocale() {}

    static void applyTo(Map<String, String> environment) {
        environment.put("LC_ALL", LOCALE);
        environment.put("LANGUAGE", UNTRANSLATED);
    }
}
