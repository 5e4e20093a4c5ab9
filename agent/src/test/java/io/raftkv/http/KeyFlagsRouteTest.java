package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.kv.KeyFlags;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The native key routes reject malformed flags, which are the unsigned 64-bit number that Consul stores with a key. */
final class KeyFlagsRouteTest {
    private final TestServer server = new TestServer();
    private RawClient client;

    @BeforeEach
    void start() throws IOException {
        client = server.start().client();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "18446744073709551616", "1.5", "x"})
    void shouldRejectMalformedFlags(String flags) throws IOException {
        assertThat(client.put("/keys/a?flags=" + flags, "v").text()).contains("BAD_REQUEST", KeyFlags.RANGE);
        assertThat(batch("{'op':'put','key':'a','value':'v','flags':'" + flags + "'}"))
                .contains("operations[0].flags must be");
        assertThat(client.get("/keys/a").status()).isEqualTo(404);
    }

    @Test
    void shouldRejectFlagsOnDelete() throws IOException {
        assertThat(batch("{'op':'delete','key':'a','flags':'1'}")).contains("cannot have flags");
    }

    private String batch(String operation) throws IOException {
        return client.post("/batch", ("{'operations':[" + operation + "]}").replace('\'', '"'))
                .text();
    }
}
