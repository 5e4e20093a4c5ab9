package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The {@code storage} section of the agent's configuration.
 *
 * @param reserveBytes the free space below which writes are rejected
 */
public record StorageConfig(
        Path dataDir, long snapshotEvery, Duration snapshotMinInterval, int snapshotsKeep, long reserveBytes) {
    static StorageConfig of(SettingsParser settings, Path dataDir) {
        return new StorageConfig(
                dataDir,
                settings.value(SNAPSHOT_EVERY),
                settings.value(SNAPSHOT_MIN_INTERVAL),
                settings.value(SNAPSHOTS_KEEP),
                settings.value(RESERVE));
    }
}
