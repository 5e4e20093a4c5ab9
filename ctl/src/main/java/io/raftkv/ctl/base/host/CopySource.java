package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Supplies the content of a file to copy to a host. The content is read twice, to hash it and to send it, and must be
 * identical both times.
 */
@FunctionalInterface
public interface CopySource {
    InputStream open() throws IOException;

    static CopySource of(Path file) {
        return () -> Files.newInputStream(file);
    }
}
