package io.raftkv.ctl.base.output;

/** Controls how much diagnostic output a command prints. */
public enum Verbosity {
    QUIET,
    NORMAL,
    VERBOSE
}
