package io.raftkv.node.bootstrap;

import io.raftkv.config.AgentConfig;
import io.raftkv.disk.Disk;
import io.raftkv.wal.WalListener;

/** What a start is given, from its first look at the files to the open log. */
record StartupContext(
        AgentConfig config,
        StartEnvironment environment,
        Disk disk,
        PeerClient contacts,
        String version,
        WalListener walListener,
        StartupWaitListener waiting) {
    DataDirectory directory() {
        return new DataDirectory(config.storage().dataDir());
    }
}
