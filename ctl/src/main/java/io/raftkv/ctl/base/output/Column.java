package io.raftkv.ctl.base.output;

/**
 * A table column's heading, alignment and visibility.
 *
 * @param wideOnly whether the column appears only in wide output
 */
public record Column(String heading, boolean alignRight, boolean wideOnly) {
    public static Column left(String heading) {
        return new Column(heading, false, false);
    }

    public static Column right(String heading) {
        return new Column(heading, true, false);
    }

    public Column wide() {
        return new Column(heading, alignRight, true);
    }
}
