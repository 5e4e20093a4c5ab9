package io.raftkv.ctl.output;

public enum Verbosity {
    QUIET,
    NORMAL,
    VERBOSE
}
