package io.raftkv.http.endpoint;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.config.LoadedConfig;
import io.raftkv.http.Exchange;

/** Serves {@code GET /admin/config}. The configuration is fixed while the agent runs, so the response is built once. */
public final class ConfigEndpoint {
    private final ConfigResponse response;

    public ConfigEndpoint(LoadedConfig loaded) {
        response = loaded.response();
    }

    void get(Exchange exchange) {
        exchange.respondJson(200, response);
    }
}
