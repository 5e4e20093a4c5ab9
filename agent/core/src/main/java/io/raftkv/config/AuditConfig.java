package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import java.nio.file.Path;

/**
 * The audit log's settings.
 *
 * @param dir the audit log's directory
 * @param maxSizeBytes the size at which a file is rotated
 * @param keep the maximum number of files, including the current file
 */
public record AuditConfig(boolean enabled, Path dir, long maxSizeBytes, int keep) {
    static AuditConfig of(SettingsParser settings, Path dataDir) {
        return new AuditConfig(
                settings.value(AUDIT_ENABLED),
                settings.optional(AUDIT_DIR)
                        .map(dir -> dir.toAbsolutePath().normalize())
                        .orElse(dataDir.resolve("audit")),
                settings.value(AUDIT_MAX_SIZE),
                settings.value(AUDIT_KEEP));
    }
}
