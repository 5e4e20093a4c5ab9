package io.raftkv.ctl.base.output;

/** @param wideOnly left out unless the wide form is asked for */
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
