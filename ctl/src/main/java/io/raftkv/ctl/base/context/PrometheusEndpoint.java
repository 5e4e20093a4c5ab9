package io.raftkv.ctl.base.context;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The URL and credentials of a Prometheus server.
 *
 * @param loginFile a file that contains {@code USER:PASSWORD}
 */
public record PrometheusEndpoint(String url, Optional<Path> loginFile) {
    public boolean hasPassword() {
        return url.matches("(?:\\w+://)?+[^/]*:.*@.*");
    }
}
