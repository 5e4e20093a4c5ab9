package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.host.OfflineAgentRunner;

/** A data directory and the agent binary that reads it on its host. */
public record DataDirectoryLocation(OfflineAgentRunner agent, String directory) {}
