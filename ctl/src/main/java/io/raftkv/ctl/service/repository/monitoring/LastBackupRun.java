package io.raftkv.ctl.service.repository.monitoring;

import io.raftkv.api.Json;
import java.io.IOException;
import java.util.Optional;

/**
 * The result of the last backup run.
 *
 * @param backup the backup's ID, or {@code null} if none was created
 * @param problem the error, or {@code null} on success
 */
public record LastBackupRun(long endedMillis, int exitCode, String backup, String problem) {
    public byte[] encode() {
        return Json.bytes(this);
    }

    public static Optional<LastBackupRun> decode(byte[] bytes) {
        try {
            return Optional.of(Json.mapper().readValue(bytes, LastBackupRun.class));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }
}
