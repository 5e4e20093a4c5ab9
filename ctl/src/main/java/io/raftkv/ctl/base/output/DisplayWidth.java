package io.raftkv.ctl.base.output;

import org.jline.utils.WCWidth;

/** Computes the number of terminal columns that text occupies. */
final class DisplayWidth {
    private DisplayWidth() {}

    static int of(String text) {
        return text.codePoints().map(DisplayWidth::width).sum();
    }

    /** Returns the longest prefix that fits in the given number of columns. */
    static String truncate(String text, int columns) {
        int width = 0;
        for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
            width += width(text.codePointAt(i));
            if (width > columns) {
                return text.substring(0, i);
            }
        }
        return text;
    }

    /** Counts one column for a control character, whose width is reported as -1. */
    private static int width(int codePoint) {
        return Math.abs(WCWidth.wcwidth(codePoint));
    }
}
