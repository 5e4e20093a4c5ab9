package io.raftkv.ctl.base.output;

import java.util.List;
import java.util.regex.Pattern;

/** Text for Markdown as GitHub reads it. Whatever a user or a node has put into it stays text. */
public final class Markdown {
    /** An underscore within a word marks nothing, so names such as {@code NO_LEADER} stay readable. */
    private static final Pattern MARKUP = Pattern.compile(
            "[\\\\`*\\[\\]<>|~&$#@]" + "|(?<![\\p{L}\\p{N}])_|_(?![\\p{L}\\p{N}])" + "|:(?=//)|(?<=(?i:www))\\.");

    /** What begins a list, a rule or the line under a heading. */
    private static final Pattern BLOCK = Pattern.compile("^(\\d{1,9}(?=[.)](?: |$))|(?=[-+=]))");

    private Markdown() {}

    /** On one line, fit for a paragraph, a heading or a cell. */
    public static String escape(String text) {
        return BLOCK.matcher(inline(text)).replaceFirst("$1\\\\");
    }

    private static String inline(String text) {
        return MARKUP.matcher(TerminalEscaper.escapeLine(text).strip()).replaceAll("\\\\$0");
    }

    static String row(List<String> cells) {
        return "| " + String.join(" | ", cells.stream().map(Markdown::inline).toList()) + " |";
    }
}
