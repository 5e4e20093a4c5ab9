package io.raftkv.ctl.feature.report;

import io.raftkv.ctl.base.output.TerminalEscaper;
import java.util.Locale;

/** The two ways for a value to get into a page. */
final class HtmlFormat {
    private HtmlFormat() {}

    /** Stays text, also within an attribute in double quotes. */
    static String text(String text) {
        return TerminalEscaper.escapeMessage(text)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    /** With a decimal point, whatever the user's language is. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not among our dependencies
    static String format(String markup, Object... values) {
        return String.format(Locale.ROOT, markup, values);
    }
}
