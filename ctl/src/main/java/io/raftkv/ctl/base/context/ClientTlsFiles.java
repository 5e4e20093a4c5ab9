package io.raftkv.ctl.base.context;

import java.nio.file.Path;
import java.util.Optional;

/** The PEM files for HTTPS: the trusted CA, and the client's certificate and key. */
public record ClientTlsFiles(Optional<Path> ca, Optional<Path> certificate, Optional<Path> key) {
    public static final ClientTlsFiles NONE = new ClientTlsFiles(Optional.empty(), Optional.empty(), Optional.empty());

    /** Returns a copy whose absent files are taken from the defaults. */
    public ClientTlsFiles or(ClientTlsFiles defaults) {
        return new ClientTlsFiles(ca.or(defaults::ca), certificate.or(defaults::certificate), key.or(defaults::key));
    }

    /** Returns a copy with absolute paths, because a context file may be read from any working directory. */
    public ClientTlsFiles absolute() {
        return new ClientTlsFiles(
                ca.map(Path::toAbsolutePath), certificate.map(Path::toAbsolutePath), key.map(Path::toAbsolutePath));
    }
}
