package io.raftkv.ctl.base.output;

/** What a piece of text means; {@link Palette} decides what that looks like. */
public enum TextStyle {
    PLAIN,
    GOOD,
    WARNING,
    BAD,
    STRONG,
    FAINT
}
