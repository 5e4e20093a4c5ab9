package io.raftkv.ctl.base.context;

import java.nio.file.Path;
import java.util.Optional;

/** PEM files for HTTPS: whom to trust, and who we are. */
public record ClientTlsFiles(Optional<Path> ca, Optional<Path> certificate, Optional<Path> key) {
    public static final ClientTlsFiles NONE = new ClientTlsFiles(Optional.empty(), Optional.empty(), Optional.empty());

    /** For a context file: who reads it stands somewhere else. */
    public ClientTlsFiles absolute() {
        return new ClientTlsFiles(
                ca.map(Path::toAbsolutePath), certificate.map(Path::toAbsolutePath), key.map(Path::toAbsolutePath));
    }
}
