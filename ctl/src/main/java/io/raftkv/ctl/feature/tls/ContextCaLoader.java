package io.raftkv.ctl.feature.tls;

import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import java.nio.file.Path;

/** Locates and loads the selected context's CA for the TLS commands. */
final class ContextCaLoader {
    private ContextCaLoader() {}

    static Path directory(Invocation invocation) {
        String context = invocation.context().name();
        return CertificateAuthority.directory(invocation.contextStore(), context);
    }

    static CertificateAuthority load(Invocation invocation) {
        return invocation.certificates().authority();
    }
}
