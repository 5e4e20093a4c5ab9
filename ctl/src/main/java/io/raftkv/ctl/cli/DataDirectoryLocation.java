package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.host.OfflineAgentRunner;

/** Where it lies, and the program that reads it there. */
public record DataDirectoryLocation(OfflineAgentRunner agent, String directory) {}
