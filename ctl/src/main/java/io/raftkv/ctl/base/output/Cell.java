package io.raftkv.ctl.base.output;

import java.util.Objects;

/**
 * A styled table cell or line fragment. Control characters are escaped, so the text is visible and stays on one line.
 */
public record Cell(String text, TextStyle style) {
    public Cell {
        text = TerminalEscaper.escapeLine(Objects.requireNonNull(text, "text"));
        Objects.requireNonNull(style, "style");
    }

    public static Cell of(Object value) {
        return new Cell(value == null ? "-" : String.valueOf(value), TextStyle.PLAIN);
    }

    public static Cell of(Object value, TextStyle style) {
        return new Cell(value == null ? "-" : String.valueOf(value), style);
    }
}
