package io.raftkv.it.clients;

import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.Server;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * An HTTP request that is not yet addressed to a node.
 *
 * @param body {@code null} for none
 * @param headers alternating names and values
 */
record ApiCall(String method, String path, String body, List<String> headers) {
    ApiCall(String method, String path, String body, String... headers) {
        this(method, path, body, List.of(headers));
    }

    TestResponse sendTo(Server node, Duration timeout) throws IOException {
        String[] all = Stream.concat(node.headers().stream(), headers.stream()).toArray(String[]::new);
        return Http.send(
                timeout, method, node.url(path), body == null ? null : body.getBytes(StandardCharsets.UTF_8), all);
    }
}
