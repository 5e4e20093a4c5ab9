package io.raftkv.ctl.base.output;

import org.jline.jansi.Ansi;

/** Renders text styles as ANSI colors or as plain text. Jansi's escape builder is loaded only if colors are enabled. */
public final class Palette {
    public static final Palette NONE = new Palette(false);
    public static final Palette COLORS = new Palette(true);

    private final boolean colors;

    private Palette(boolean colors) {
        this.colors = colors;
    }

    public boolean hasColors() {
        return colors;
    }

    public String paint(String text, TextStyle style) {
        if (!colors || style == TextStyle.PLAIN || text.isEmpty()) {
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
