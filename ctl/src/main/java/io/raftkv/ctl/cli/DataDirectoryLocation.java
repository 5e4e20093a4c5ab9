package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.host.OfflineAgent;

/** Where it lies, and the program that reads it there. */
public record DataDirectoryLocation(OfflineAgent agent, String directory) {}
