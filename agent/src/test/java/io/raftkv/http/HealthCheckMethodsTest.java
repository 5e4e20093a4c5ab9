package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** HAProxy's {@code option httpchk /ready} sends OPTIONS over HTTP/1.0, without a Host header. */
final class HealthCheckMethodsTest {
    @Test
    void shouldAcceptTheDefaultHealthCheckOfHaproxy() throws Exception {
        try (TestServer server = new TestServer().start();
                RawClient client = server.client()) {
            client.send("OPTIONS /ready HTTP/1.0\r\n\r\n");

            assertThat(client.statusLine()).contains("200");
        }
    }
}
