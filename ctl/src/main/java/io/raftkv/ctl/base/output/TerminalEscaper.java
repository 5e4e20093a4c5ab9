package io.raftkv.ctl.base.output;

/**
 * Escapes control characters for safe display. Keys, names and output from agents and hosts may contain sequences that
 * make a terminal move, hide or recolor text. These are shown as JSON escapes, such as {@code \u001B}.
 */
public final class TerminalEscaper {
    private TerminalEscaper() {}

    /** Escapes text that must stay on one line, such as a key or a table cell. */
    public static String escapeLine(String text) {
        return escape(text, "");
    }

    /**
     * Escapes text that may span several lines. A JSON document keeps its meaning, because only its strings can contain
     * the escaped characters.
     */
    public static String escapeMessage(String text) {
        return escape(text, "\n\t");
    }

    private static String escape(String text, String allowed) {
        StringBuilder visible = null; // allocated lazily, because most text needs no escaping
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
        // The explicit formatting characters of UAX #9 change the display order of text.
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
