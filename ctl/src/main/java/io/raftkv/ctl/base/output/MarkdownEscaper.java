package io.raftkv.ctl.base.output;

import java.util.List;
import java.util.regex.Pattern;

/** Escapes text for GitHub Flavored Markdown, so that input from users or nodes is never interpreted as markup. */
public final class MarkdownEscaper {
    /**
     * Matches inline markup. Underscores within a word are not markup, so names such as {@code NO_LEADER} stay
     * readable.
     */
    private static final Pattern MARKUP = Pattern.compile(
            "[\\\\`*\\[\\]<>|~&$#@]" + "|(?<![\\p{L}\\p{N}])_|_(?![\\p{L}\\p{N}])" + "|:(?=//)|(?<=(?i:www))\\.");

    /** Matches the start of a list, a horizontal rule or a heading underline. */
    private static final Pattern BLOCK = Pattern.compile("^(\\d{1,9}(?=[.)](?: |$))|(?=[-+=]))");

    private MarkdownEscaper() {}

    /** Escapes the text as a single line for use in a paragraph, heading or table cell. */
    public static String escape(String text) {
        return BLOCK.matcher(inline(text)).replaceFirst("$1\\\\");
    }

    private static String inline(String text) {
        return MARKUP.matcher(TerminalEscaper.escapeLine(text).strip()).replaceAll("\\\\$0");
    }

    static String row(List<String> cells) {
        return "| "
                + String.join(" | ", cells.stream().map(MarkdownEscaper::inline).toList()) + " |";
    }
}
