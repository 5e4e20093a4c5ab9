package io.raftkv.ctl.base.output;

import org.jline.jansi.Ansi;

/** Renders text styles as ANSI colors or as plain text. Jansi's escape builder is loaded only if colors are enabled. */
public enum Palette {
    NONE,
    COLORS;

    public boolean hasColors() {
        return this == COLORS;
    }

    public String paint(String text, TextStyle style) {
        if (!hasColors() || style == TextStyle.PLAIN || text.isEmpty()) {
            return text;
        }
        Ansi ansi = Ansi.ansi();
        return switch (style) {
            case GOOD -> ansi.fgGreen().a(text).reset().toString();
            case WARNING -> ansi.fgYellow().a(text).reset().toString();
            case BAD -> ansi.fgRed().bold().a(text).reset().toString();
            case STRONG -> ansi.bold().a(text).reset().toString();
            case FAINT -> ansi.fgBrightBlack().a(text).reset().toString();
            case PLAIN -> text;
        };
    }
}
