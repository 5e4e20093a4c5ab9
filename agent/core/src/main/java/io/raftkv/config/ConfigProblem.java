package io.raftkv.config;

import io.raftkv.api.StopCause;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One error in a configuration.
 *
 * @param origin the location: {@code config.yaml:12}, a variable name or {@code command line}
 * @param key the affected key; empty if the error concerns the entire file
 * @param file the file or variable to correct
 */
public record ConfigProblem(String origin, String key, String message, StopCause cause, String file) {
    /** Matches the invisible and space-like characters that are common in text copied from web pages. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Z}\\p{Cf}&&[^ ]]");

    public ConfigProblem(String origin, String key, String message) {
        this(origin, key, message, StopCause.BAD_CONFIG, origin);
    }

    /** Returns a clause that names the first invisible character outside comments, or an empty string. */
    public static String invisibleCharacterHint(String yaml) {
        List<String> lines = yaml.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher found = INVISIBLE.matcher(lines.get(i).replaceFirst("(^| )#.*", ""));
            if (found.find()) {
                return "; line " + (i + 1) + ", column " + (found.start() + 1) + " contains " + name(found)
                        + ": delete it, or replace it with an ordinary space";
            }
        }
        return "";
    }

    private static String name(MatchResult found) {
        int character = found.group().codePointAt(0);
        return "U+%04X %s".formatted(character, Character.getName(character));
    }

    @Override
    public String toString() {
        String text = (key.isEmpty() ? "" : key + ": ") + message;
        return origin + ": " + INVISIBLE.matcher(text).replaceAll(found -> "<" + name(found) + ">");
    }
}
