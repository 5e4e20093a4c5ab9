package io.raftkv.ctl.service.repository;

import io.raftkv.api.Json;
import java.io.IOException;
import java.util.Optional;

/**
 * How the last run of a backup ended.
 *
 * @param backup id of the backup; {@code null} when there is none
 * @param problem {@code null} when it ended well
 */
public record LastBackupRun(long endedMillis, int exitCode, String backup, String problem) {
    byte[] encode() {
        return Json.bytes(this);
    }

    static Optional<LastBackupRun> decode(byte[] bytes) {
        try {
            return Optional.of(Json.mapper().readValue(bytes, LastBackupRun.class));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }
}
