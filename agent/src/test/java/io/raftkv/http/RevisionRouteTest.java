package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Tokens;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHeader;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads the real state machine's revision history through the native API. */
final class RevisionRouteTest {
    private final TestServer server = new TestServer();
    private RawClient client;
    private String token;

    @BeforeEach
    void start() throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        server.kv.views = server.transactions;
        client = server.start().client();
        token = server.tokens.issue(new Grant(Role.READ, "a/"));
        server.transactions.apply(new Command.EnableHistory(60_000, 1 << 30, 0));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void shouldReadAKeyAsItWasAtARevision() throws IOException {
        long old = put("old", "a/1");
        long current = put("new", "a/1");

        assertThat(get("/keys/a/1?revision=" + old).text()).isEqualTo("old");
        assertThat(get("/keys/a/1?revision=" + (old - 1)).code()).isEqualTo("KEY_NOT_FOUND");
        assertThat(get("/keys/a/1?revision=" + (current + 1)).text()).contains("in the future");
        assertThat(get("/keys/a/1?wait=1s&revision=" + old).status()).isEqualTo(400);
    }

    /** A very large batch erases the revision history. The header rejects a batch that replaces more than 12 MiB. */
    @Test
    void shouldRejectABatchThatRisksTheHistoryOnlyOnRequest() throws IOException {
        String writer = server.tokens.issue(new Grant(Role.WRITE, "a/"));
        String keep = "X-Raftkv-Keep-History: true";
        IntStream.range(0, 12).forEach(i -> put("v".repeat(1 << 20), "a/" + i));

        assertThat(deleteKeys(11, writer, keep)).isEqualTo(200);
        assertThat(deleteKeys(12, writer, keep)).isEqualTo(413);
        assertThat(deleteKeys(12, writer)).isEqualTo(200);
    }

    /** Sends a batch to the fake store, so the keys stay in the state machine. */
    private int deleteKeys(int count, String... headers) throws IOException {
        String body = IntStream.range(0, count)
                .mapToObj(i -> "{\"op\":\"delete\",\"key\":\"a/" + i + "\"}")
                .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
        return client.post("/batch", body, headers).status();
    }

    @Test
    void shouldKeepACursorAtItsRevisionUntilThatIsCompacted() throws IOException {
        long pinned = put("old", "a/1", "a/3");
        String list = "/keys?prefix=a/&values=true&limit=1";
        String next = list + "&cursor="
                + get(list + "&pin_revision=true").json().path("next_cursor").asText();
        long current = put("new", "a/2", "a/3");

        JsonNode page = get(next).json();
        assertThat(page.findValuesAsText("value")).containsExactly("old");
        assertThat(page.path("revision").asLong()).isEqualTo(pinned);
        assertThat(get(next + "&revision=" + current).status()).isEqualTo(400);
        server.transactions.apply(new Command.PruneHistory(current));
        assertThat(get(next).code()).isEqualTo("COMPACTED");
    }

    @Test
    void shouldNotPinACursorByDefault() throws IOException {
        server.kv.set("a/1", "1");
        server.kv.set("a/2", "2");
        String list = "/keys?prefix=a/&limit=1";
        String next = list + "&cursor=" + get(list).json().path("next_cursor").asText();
        server.transactions.apply(new Command.PruneHistory(put("new", "a/1", "a/2", "a/3")));

        assertThat(get(next).status()).isEqualTo(200);
        assertThat(get(next + "&pin_revision=true").status()).isEqualTo(400);
    }

    @Test
    void shouldRevealNoHistoryOutsideTheTokensPrefix() throws IOException {
        long revision = put("secret", "a/1", "b/1");

        for (String target : List.of(
                "/keys/b/1?revision=" + revision,
                "/keys?revision=" + revision,
                "/keys?pin_revision=true",
                "/changes",
                "/watch?previous_values=true")) {
            assertThat(get(target).code()).as(target).isEqualTo("FORBIDDEN");
        }
        assertThat(get("/changes?prefix=a/").json().findValuesAsText("key")).containsExactly("a/1");
    }

    @Test
    void shouldFailInsteadOfSkippingChangesThatArePrunedBetweenPages() throws IOException {
        long last = put("v", "a/1", "b/1", "a/2", "a/3");
        String next = "/changes?prefix=a/&after="
                + get("/changes?prefix=a/&limit=1").json().path("next_after").asLong();

        assertThat(get(next).json().findValuesAsText("key")).containsExactly("a/2", "a/3");
        server.transactions.apply(new Command.PruneHistory(last));
        assertThat(get(next).code()).isEqualTo("COMPACTED");
    }

    /**
     * One prune removes at most {@code CHANGES_MAX} changes, so some changes below the compact revision remain stored.
     */
    @Test
    void shouldNotReportChangesThatAreCompactedButStillStored() throws IOException {
        for (int i = 0; i < Command.PruneHistory.CHANGES_MAX + 5; i++) {
            put("v", "a/1");
        }
        StateHeader compacted = server.transactions.header();
        put("v", "a/2");
        server.transactions.apply(new Command.PruneHistory(compacted.revision()));

        JsonNode page = get("/changes?prefix=a/").json();
        assertThat(page.at("/oldest/index").asLong())
                .isEqualTo(compacted.applied().index())
                .isGreaterThan(server.transactions.revisions().orElseThrow().gapIndex());
        assertThat(page.findValuesAsText("key")).containsExactly("a/2");
    }

    private RawClient.Answer get(String target) throws IOException {
        return client.get(target, token);
    }

    private long put(String value, String... keys) {
        server.transactions.apply(new Command.Write(
                KeyNamespace.DATA,
                List.of(),
                Stream.of(keys)
                        .<Mutation>map(key -> new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value)))
                        .toList()));
        return server.transactions.header().revision();
    }
}
