package io.raftkv.ctl.feature.tls;

import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.Authority;
import java.nio.file.Path;

/** Locates and loads the selected context's CA for the TLS commands. */
final class ContextAuthority {
    private ContextAuthority() {}

    static Path directory(Invocation invocation) {
        String context = invocation.context().name();
        return Authority.directory(invocation.contextStore(), context);
    }

    static Authority load(Invocation invocation) {
        return invocation.certificates().authority();
    }
}
