package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;
import static io.raftkv.config.ConfigKeys.BACKUP_MAX_AGE;
import static io.raftkv.config.ConfigKeys.BACKUP_MAX_SIZE;

import java.time.Duration;

/** The WAL's group commit, segment and compaction settings. */
public record WalConfig(
        boolean batchEnabled,
        int batchSize,
        Duration batchWaitTime,
        long batchBytes,
        long segmentSizeBytes,
        boolean compactionEnabled,
        long compactionMargin,
        long backupMaxBytes,
        Duration backupMaxAge) {
    static WalConfig of(SettingsParser settings) {
        return new WalConfig(
                settings.value(BATCH_ENABLED),
                settings.value(BATCH_SIZE),
                settings.value(BATCH_WAIT_TIME),
                settings.value(BATCH_BYTES),
                settings.value(SEGMENT_SIZE),
                settings.value(COMPACTION_ENABLED),
                settings.value(COMPACTION_MARGIN),
                settings.value(BACKUP_MAX_SIZE),
                settings.value(BACKUP_MAX_AGE));
    }
}
