package io.raftkv.ctl.service.kit;

import io.raftkv.backup.BackupKey;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A backup repository in a recovery kit.
 *
 * @param key the key file's content, or {@code null} if the repository is not encrypted
 */
public record KitRepository(String name, String address, byte[] key) {
    public Optional<BackupKey> backupKey() {
        return Optional.ofNullable(key)
                .flatMap(file -> BackupKey.fromFileFormat(new String(file, StandardCharsets.US_ASCII)));
    }

    /** Returns the current key's ID, or {@code null} if the repository is not encrypted. */
    public String keyId() {
        return backupKey().map(BackupKey::id).orElse(null);
    }
}
