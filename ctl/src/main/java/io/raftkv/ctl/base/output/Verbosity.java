package io.raftkv.ctl.base.output;

public enum Verbosity {
    QUIET,
    NORMAL,
    VERBOSE
}
