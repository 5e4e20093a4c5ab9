package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import java.time.Duration;

/** The WAL's group commit, segment and compaction settings. */
public record WalConfig(
        boolean batchEnabled,
        int batchSize,
        Duration batchWaitTime,
        long batchBytes,
        long segmentSizeBytes,
        boolean compactionEnabled,
        long compactionMargin) {
    static WalConfig of(SettingsParser settings) {
        return new WalConfig(
                settings.value(BATCH_ENABLED),
                settings.value(BATCH_SIZE),
                settings.value(BATCH_WAIT_TIME),
                settings.value(BATCH_BYTES),
                settings.value(SEGMENT_SIZE),
                settings.value(COMPACTION_ENABLED),
                settings.value(COMPACTION_MARGIN));
    }
}
