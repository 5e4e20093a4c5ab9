package io.raftkv.http.endpoint;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.config.LoadedConfig;
import io.raftkv.http.Exchange;

/** {@code GET /admin/config}: fixed from start to stop, so it is made once. */
public final class ConfigEndpoint {
    private final ConfigResponse response;

    public ConfigEndpoint(LoadedConfig loaded) {
        response = loaded.response();
    }

    void get(Exchange exchange) {
        exchange.respondJson(200, response);
    }
}
