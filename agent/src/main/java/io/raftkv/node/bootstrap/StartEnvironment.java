package io.raftkv.node.bootstrap;

import io.raftkv.config.AgentConfig;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import io.raftkv.wal.RecoveredWal;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.UUID;

/**
 * Abstracts the host resources that startup uses: time, random numbers, threads, network ports and file locks. The
 * configuration, disk and peers are supplied separately. Tests use a deterministic implementation.
 */
public interface StartEnvironment {
    /** The production environment. */
    StartEnvironment SYSTEM = new StartEnvironment() {
        @Override
        public DirectoryLock lock(Path dataDirectory) throws StartRefusedException {
            DirectoryLock lock = DirectoryLock.acquire(dataDirectory);
            DataPermissions.restrict(new LocalDisk(), dataDirectory);
            return lock;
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

    /** Checks whether an existing cluster knows this node. */
    BootstrapCheckResult checkBeforeBootstrap(
            AgentConfig config, PeerClient client, String version, DataDirectoryScan scan)
            throws IOException, InterruptedException;

    Instant now();

    /** Returns a random cluster ID or instance ID. */
    UUID newId();

    /** Opens the WAL like {@link WalRecovery#open}. The environment decides where the WAL's background work runs. */
    RecoveredWal openLog(Disk disk, Path directory, WalOptions options, WalListener listener) throws IOException;
}
