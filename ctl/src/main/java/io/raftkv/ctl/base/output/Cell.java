package io.raftkv.ctl.base.output;

import java.util.Objects;

/** One field of a table, or a piece of a line. Whatever it is made of, its text can be seen and stays on its line. */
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
