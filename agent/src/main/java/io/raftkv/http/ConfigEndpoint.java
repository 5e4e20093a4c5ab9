package io.raftkv.http;

import io.raftkv.api.ConfigResponse;
import io.raftkv.config.LoadedConfig;

/** {@code GET /admin/config}: fixed from start to stop, so it is made once. */
final class ConfigEndpoint {
    private final ConfigResponse response;

    ConfigEndpoint(LoadedConfig loaded) {
        response = loaded.response();
    }

    void get(Exchange exchange) {
        exchange.answerJson(200, response);
    }
}
