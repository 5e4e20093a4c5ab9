package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The bytes of a file for a host. They are read twice, and must be the same: once for their hash, once to be sent. */
@FunctionalInterface
public interface CopySource {
    InputStream open() throws IOException;

    static CopySource of(Path file) {
        return () -> Files.newInputStream(file);
    }
}
