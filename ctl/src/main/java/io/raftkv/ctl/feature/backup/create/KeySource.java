package io.raftkv.ctl.feature.backup.create;

import io.raftkv.backup.BackupKey;
import java.io.IOException;
import java.util.Optional;

/** Reads the encryption key, if one is configured. Fails if the key file is missing or accessible to other users. */
interface KeySource {
    Optional<BackupKey> read() throws IOException;
}
