package io.raftkv.node.bootstrap;

import io.raftkv.config.AgentConfig;
import io.raftkv.disk.Disk;
import io.raftkv.wal.RecoveredWal;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.UUID;

/**
 * Everything that a start uses apart from its configuration, its disk and the other agents: time, random numbers,
 * threads, and the network ports and file locks of this machine. There is a real one, and one for tests in which
 * nothing happens by itself.
 */
public interface StartEnvironment {
    /** This machine. */
    StartEnvironment SYSTEM = new StartEnvironment() {
        @Override
        public DirectoryLock lock(Path dataDirectory) throws StartRefusedException {
            return DirectoryLock.acquire(dataDirectory);
        }

        @Override
        public BootstrapCheckResult checkBeforeBootstrap(
                AgentConfig config, PeerClient client, String version, DataDirectoryScan scan)
                throws IOException, InterruptedException {
            return BootstrapCheck.check(config, client, version, scan);
        }

        @Override
        public Instant now() {
            return Instant.now();
        }

        @Override
        public UUID newId() {
            return UUID.randomUUID();
        }

        @Override
        public RecoveredWal openLog(Disk disk, Path directory, WalOptions options, WalListener listener)
                throws IOException {
            return WalRecovery.open(disk, directory, options, listener);
        }
    };

    DirectoryLock lock(Path dataDirectory) throws StartRefusedException;

    /** What others know of this node before it founds. */
    BootstrapCheckResult checkBeforeBootstrap(
            AgentConfig config, PeerClient client, String version, DataDirectoryScan scan)
            throws IOException, InterruptedException;

    Instant now();

    /** Random, for a cluster or for the life of a data directory. */
    UUID newId();

    /** As {@link WalRecovery#open}; what the log prepares beside its appends runs where this says. */
    RecoveredWal openLog(Disk disk, Path directory, WalOptions options, WalListener listener) throws IOException;
}
