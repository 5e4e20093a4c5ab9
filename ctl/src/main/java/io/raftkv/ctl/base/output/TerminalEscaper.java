package io.raftkv.ctl.base.output;

/**
 * Text as a person may see it. Keys, names, and what agents and hosts say may hold control characters: a terminal would obey
 * them, and move, hide or recolour what stands there. They are shown as JSON writes them, e.g. {@code \u001B}.
 */
public final class TerminalEscaper {
    private TerminalEscaper() {}

    /** Text that must stay on its line: a key, a cell of a table. */
    static String escapeLine(String text) {
        return escape(text, "");
    }

    /**
     * Text that may have several lines: a message. A JSON document stays the same one, because only its strings can hold
     * control characters.
     */
    public static String escapeMessage(String text) {
        return escape(text, "\n\t");
    }

    private static String escape(String text, String allowed) {
        StringBuilder visible = null; // most text needs none
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            boolean escaped = isControl(next) && allowed.indexOf(next) < 0;
            if (escaped && visible == null) {
                visible = new StringBuilder(text.length() + 16).append(text, 0, i);
            }
            if (visible != null) {
                visible.append(escaped ? escapeOf(next) : String.valueOf(next));
            }
        }
        return visible == null ? text : visible.toString();
    }

    private static boolean isControl(char character) {
        boolean separatesLines = character == '\u2028' || character == '\u2029';
        // The explicit formatting characters of UAX #9: they show text in another order than it has.
        boolean reorders =
                (character >= '\u202a' && character <= '\u202e') || (character >= '\u2066' && character <= '\u2069');
        return Character.isISOControl(character) || separatesLines || reorders;
    }

    private static String escapeOf(char character) {
        return switch (character) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> String.format("\\u%04X", (int) character);
        };
    }
}
