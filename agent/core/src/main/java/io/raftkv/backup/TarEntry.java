package io.raftkv.backup;

import java.util.Optional;

/**
 * An archive entry whose name and type have been validated.
 *
 * @param path a relative path without {@code .}, {@code ..} or empty components
 * @param target a hard link's target as stored in the archive, not yet validated
 */
record TarEntry(String path, boolean directory, long sizeBytes, Optional<String> target) {
    static TarEntry link(String path, String target) {
        return new TarEntry(path, false, 0, Optional.of(target.startsWith("./") ? target.substring(2) : target));
    }
}
