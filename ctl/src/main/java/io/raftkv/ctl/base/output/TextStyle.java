package io.raftkv.ctl.base.output;

/** The semantic style of a piece of text, which {@link Palette} maps to a color. */
public enum TextStyle {
    PLAIN,
    GOOD,
    WARNING,
    BAD,
    STRONG,
    FAINT
}
