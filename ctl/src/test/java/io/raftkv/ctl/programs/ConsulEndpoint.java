package io.raftkv.ctl.programs;

import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.util.Map;

/** The host and port of a Consul API without TLS, and the token that a program sends there. */
record ConsulEndpoint(String address, String token) {
    static final String EXAMPLE_ADDRESS = "127.0.0.1:8500";

    /** Returns the replacements for a guide's configuration. */
    Map<String, String> replacements() {
        return Map.of(EXAMPLE_ADDRESS, address, "<token>", token);
    }

    Map<String, String> environment() {
        return Map.of("CONSUL_HTTP_ADDR", address, "CONSUL_HTTP_TOKEN", token);
    }

    TestResponse get(String path) throws IOException {
        return Http.send("GET", "http://" + address + path, null, "X-Consul-Token", token);
    }
}
