package io.raftkv.ctl.base.host;

/** How a program ended; see {@link CommandOutcome}. */
public record CommandExit(int exitStatus, String errors) {}
