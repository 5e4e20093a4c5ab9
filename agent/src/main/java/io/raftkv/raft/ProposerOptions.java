package io.raftkv.raft;

import io.raftkv.util.Check;
import java.time.Duration;

/**
 * The group commit settings.
 *
 * @param batchEnabled whether commands may share an entry
 * @param batchSize the maximum number of commands per entry
 * @param batchBytes the maximum entry size, estimated before encoding; a larger command is sent alone
 * @param batchWaitTime the maximum time that a command waits for others while earlier batches are being written
 * @param queueCapacity the maximum number of queued commands; further commands are rejected as overload
 */
public record ProposerOptions(
        boolean batchEnabled, int batchSize, long batchBytes, Duration batchWaitTime, int queueCapacity) {
    public static final int DEFAULT_QUEUE_CAPACITY = 16_384;

    public ProposerOptions {
        Check.argument(batchSize >= 1, "batch size below 1: %s", batchSize);
        Check.argument(batchBytes >= 1, "batch bytes below 1: %s", batchBytes);
        Check.argument(!batchWaitTime.isNegative(), "batch wait time is negative: %s", batchWaitTime);
        Check.argument(queueCapacity >= 1, "queue capacity below 1: %s", queueCapacity);
    }
}
