package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import java.nio.file.Path;

/**
 * @param dir where the trail lies
 * @param maxSizeBytes a file that would get larger is closed, and a new one is started
 * @param keep files at most, the current one included
 */
public record AuditConfig(boolean enabled, Path dir, long maxSizeBytes, int keep) {
    static AuditConfig of(Settings settings, Path dataDir) {
        return new AuditConfig(
                settings.value(AUDIT_ENABLED),
                settings.optional(AUDIT_DIR)
                        .map(dir -> dir.toAbsolutePath().normalize())
                        .orElse(dataDir.resolve("audit")),
                settings.value(AUDIT_MAX_SIZE),
                settings.value(AUDIT_KEEP));
    }
}
