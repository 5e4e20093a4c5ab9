package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the {@code X-Consul-Index} of a single key, and the queries that wait for it to change. */
final class ConsulBlockingQueryTest {
    private static final String KEY = "/v1/kv/a?raw&wait=10m&index=";

    private final TestServer server = new TestServer();
    private RawClient client;

    @BeforeEach
    void start() throws IOException {
        server.transactions.apply(new Command.EnableConsul(Bytes.utf8("dc1")));
        server.kv.revision = server.transactions.header().revision();
        client = server.start().client();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void shouldWaitForTheNextChangeGivenTheKeysIndexOrALaterOne(String lastWritten) throws IOException {
        set("a", "first");
        long known = set(lastWritten, "old");
        client.send("GET " + KEY + known + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
        // A watch begins with a ReadIndex round.
        Await.that(() -> server.kv.rounds.get() > 0);

        long changed = set("a", "new");

        RawClient.Answer response = client.answer(false);
        assertThat(response.text()).isEqualTo("new");
        assertThat(indexOf(response)).isEqualTo(changed);
    }

    @Test
    void shouldRespondImmediatelyToAnOutdatedOrForeignIndex() throws IOException {
        long outdated = set("a", "old");
        long current = set("a", "new");

        assertThat(indexOf(client.get(KEY + outdated))).isEqualTo(current);
        assertThat(indexOf(client.get(KEY + (current + 1)))).isEqualTo(current);
    }

    @Test
    void shouldRaiseTheIndexOfAKeyWhenItIsDeleted() throws IOException {
        long written = set("a", "old");
        server.kv.remove("a");
        client.request("DELETE", "/v1/kv/a", null);

        RawClient.Answer missing = client.get(KEY + written);

        assertThat(missing.status()).isEqualTo(404);
        assertThat(indexOf(missing)).isGreaterThan(written);
    }

    /** Writes to the state behind views and to the state behind single reads and watches, and returns the revision. */
    private long set(String key, String value) {
        server.transactions.set(key, value);
        server.kv.set(key, value);
        return server.transactions.header().revision();
    }

    private static long indexOf(RawClient.Answer response) {
        return Long.parseLong(response.header("X-Consul-Index"));
    }
}
