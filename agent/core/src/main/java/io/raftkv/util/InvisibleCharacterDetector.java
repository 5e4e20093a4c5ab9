package io.raftkv.util;

import java.util.Iterator;
import java.util.stream.Collectors;

/** Detects invisible and space-like characters, which are common in text copied from web pages. */
public final class InvisibleCharacterDetector {
    private InvisibleCharacterDetector() {}

    /** Returns a clause for an error message that names the first such character outside comments, or an empty string. */
    public static String hintForYaml(String text) {
        Iterator<String> lines = text.lines().iterator();
        for (int number = 1; lines.hasNext(); number++) {
            String line = lines.next();
            int comment = (" " + line).indexOf(" #");
            for (int i = 0; i < (comment < 0 ? line.length() : comment); i++) {
                if (isInvisible(line.charAt(i))) {
                    return "; line " + number + ", column " + (i + 1) + " contains " + name(line.charAt(i))
                            + ": delete it, or replace it with an ordinary space";
                }
            }
        }
        return "";
    }

    /** Replaces each such character with its name in angle brackets. */
    public static String reveal(String text) {
        return text.codePoints()
                .mapToObj(each -> isInvisible(each) ? "<" + name(each) + ">" : Character.toString(each))
                .collect(Collectors.joining());
    }

    private static boolean isInvisible(int character) {
        return character != ' '
                && (Character.isSpaceChar(character) || Character.getType(character) == Character.FORMAT);
    }

    private static String name(int character) {
        return "U+%04X %s".formatted(character, Character.getName(character));
    }
}
