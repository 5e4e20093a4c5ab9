package io.raftkv.node.bootstrap;

import io.raftkv.config.AgentConfig;
import io.raftkv.disk.Disk;
import io.raftkv.wal.WalListener;

/** The dependencies of startup, from scanning the data directory to opening the WAL. */
record StartupContext(
        AgentConfig config,
        StartEnvironment environment,
        Disk disk,
        PeerClient contacts,
        String version,
        WalListener walListener,
        StartupWaitListener waiting) {
    DataDirectoryLayout directory() {
        return new DataDirectoryLayout(config.storage().dataDir());
    }
}
