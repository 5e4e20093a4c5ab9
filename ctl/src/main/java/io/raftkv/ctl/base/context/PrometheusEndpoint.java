package io.raftkv.ctl.base.context;

import java.nio.file.Path;
import java.util.Optional;

/** @param loginFile holds {@code USER:PASSWORD} */
public record PrometheusEndpoint(String url, Optional<Path> loginFile) {
    public boolean hasPassword() {
        return url.matches("(?:\\w+://)?+[^/]*:.*@.*");
    }
}
