package io.raftkv.ctl.base.host;

/** A program's exit status and standard error. See {@link CommandOutcome}. */
public record CommandExit(int exitStatus, String errors) {}
