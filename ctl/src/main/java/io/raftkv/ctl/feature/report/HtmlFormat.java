package io.raftkv.ctl.feature.report;

import io.raftkv.ctl.base.output.TerminalEscaper;
import java.util.Locale;

/** Escapes and formats values for an HTML page. */
final class HtmlFormat {
    private HtmlFormat() {}

    /** Escapes text for element content or a double-quoted attribute. */
    static String text(String text) {
        return TerminalEscaper.escapeMessage(text)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    /** Formats markup with a decimal point, regardless of the user's locale. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not among our dependencies
    static String format(String markup, Object... values) {
        return String.format(Locale.ROOT, markup, values);
    }
}
