package io.raftkv.ctl.feature.kv.syntax;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.raftkv.ctl.base.output.CtlException;

/** A glob that matches a whole path or key, or only its last segment. */
public final class KeyGlob {
    private static final Pattern TOKEN = Pattern.compile("(?s)\\*\\*/|\\*\\*|\\\\.|\\[[^]]+]|.");

    private final Pattern pattern;

    /** @param option the option's name, for the error message */
    public KeyGlob(String option, String glob) {
        StringBuilder regex = new StringBuilder("(?s)");
        int openBraces = 0;
        for (Matcher tokens = TOKEN.matcher(glob); tokens.find(); ) {
            String token = tokens.group();
            regex.append(
                    switch (token) {
                        case "**/" -> startsSegment(glob, tokens.start()) ? "(?:.*/)?" : ".*/";
                        case "**" -> ".*";
                        case "*" -> "[^/]*";
                        case "?" -> "[^/]";
                        case "{" -> "(?:";
                        case "," -> openBraces > 0 ? "|" : ",";
                        case "}" -> openBraces > 0 ? ")" : "\\}";
                        case "[", "\\" -> throw invalid(option, token);
                        default -> token.startsWith("[") ? characterClass(token) : literal(token);
                    });
            if (token.equals("{")) {
                openBraces++;
            } else if (token.equals("}") && openBraces > 0) {
                openBraces--;
            }
        }
        if (openBraces > 0) {
            throw invalid(option, "{");
        }
        pattern = LinearRegex.compile(option, regex.toString());
    }

    private static boolean startsSegment(String glob, int index) {
        return index == 0 || "/{,".indexOf(glob.charAt(index - 1)) >= 0;
    }

    /** A negated class excludes the slash, as a range so that a dash after it is literal. */
    private static String characterClass(String token) {
        String members = Pattern.quote(token.substring(1, token.length() - 1));
        return members.startsWith("!") ? "[^/-/" + members.substring(1) + "]" : "[" + members + "]";
    }

    private static String literal(String token) {
        return Pattern.quote(token.startsWith("\\") ? token.substring(1) : token);
    }

    private static CtlException invalid(String option, String token) {
        return CtlException.usage(option + " is not a valid glob: incomplete " + token);
    }

    /** Ignores the final slash of a Consul folder key. */
    public boolean matches(String key) {
        String path = key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
        return pattern.matches(path) || pattern.matches(path.substring(path.lastIndexOf('/') + 1));
    }
}
