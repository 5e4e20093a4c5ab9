package io.raftkv.ctl.hosts;

/** How a program ended; see {@link CommandOutcome}. */
public record CommandExit(int exitStatus, String errors) {}
