package io.raftkv.backup;

import java.util.Optional;

/**
 * A file or directory in an archive, after its name and type were checked.
 *
 * @param path relative, without {@code .}, {@code ..} or empty components
 * @param target of a hard link: the name of the file whose content it has, as the archive says it, unchecked
 */
record TarEntry(String path, boolean directory, long sizeBytes, Optional<String> target) {
    static TarEntry link(String path, String target) {
        return new TarEntry(path, false, 0, Optional.of(target.startsWith("./") ? target.substring(2) : target));
    }
}
