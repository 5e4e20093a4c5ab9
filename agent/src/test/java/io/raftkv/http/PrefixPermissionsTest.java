package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Tokens;
import io.raftkv.campaign.Campaign;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests tokens that are limited to key prefixes. Most tests use a token that may write below {@code billing/} and read
 * below {@code shared/}.
 */
@Tag("seeded")
final class PrefixPermissionsTest {
    private static final String LETTERS = "ab/";

    private final TestServer server = new TestServer();
    private RawClient client;
    private String billingAuth;

    @BeforeEach
    void start() throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        client = server.start().client();
        billingAuth = server.tokens.issue(new Grant(Role.WRITE, "billing/"), new Grant(Role.READ, "shared/"));
        Stream.of("billing/a", "billing/b", "billing0", "shared/a", "wages/a").forEach(key -> server.kv.set(key, "1"));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    /** Asserts that the status is 403, and returns the error message. */
    private String assertForbidden(RawClient.Answer response) {
        assertThat(response.status()).as(response.text()).isEqualTo(403);
        return response.json().path("error").asText();
    }

    @Test
    void shouldNotRevealWhetherForbiddenKeyExists() throws IOException {
        assertThat(assertForbidden(client.get("/keys/wages/a", billingAuth)))
                .isEqualTo(assertForbidden(client.get("/keys/wages/absent", billingAuth)))
                .isEqualTo("this token may read only below billing/ or shared/");
        for (String condition : List.of("If-Match: *", "If-None-Match: *", "If-Match: \"1\", \"2\"")) {
            assertThat(assertForbidden(client.put("/keys/wages/a", "x", billingAuth, condition)))
                    .isEqualTo(assertForbidden(client.put("/keys/wages/absent", "x", billingAuth, condition)));
        }
    }

    @Test
    void shouldMatchPrefixBytewiseWithoutPathNormalization() throws IOException {
        for (String key : List.of("billing/", "billing/%00", "billing/%FF%FF", "billing%2Fc", "billing/../wages/a")) {
            assertThat(client.put("/keys/" + key, "x", billingAuth).status())
                    .as(key)
                    .isEqualTo(201);
        }
        for (String key : List.of("billing", "billing0", "Billing/a", "/billing/a", "shared/a")) {
            assertForbidden(client.put("/keys/" + key, "x", billingAuth));
        }
        assertThat(client.get("/keys/wages/a", server.tokens.issue(Grant.of(Role.READ)))
                        .text())
                .isEqualTo("1");
    }

    @Test
    void shouldRejectListBeyondPrefixInsteadOfFiltering() throws IOException {
        String cursor = client.get("/keys?limit=1", server.tokens.issue(Grant.of(Role.READ)))
                .json()
                .path("next_cursor")
                .asText();

        assertThat(assertForbidden(client.get("/keys", billingAuth))).endsWith("add prefix=billing/");
        assertThat(client.get("/keys", billingAuth).json().at("/details/prefix").asText())
                .isEqualTo("billing/");
        assertForbidden(client.get("/keys?prefix=billing", billingAuth));
        assertForbidden(client.get("/keys?start=billing/", billingAuth));
        assertForbidden(client.get("/keys?cursor=" + cursor, billingAuth));
        assertThat(client.get("/keys?prefix=billing/&cursor=" + cursor, billingAuth)
                        .json()
                        .path("keys"))
                .extracting(JsonNode::asText)
                .containsExactly("billing/b");
    }

    @Test
    void shouldRejectWholeBatchAndIdentifyForbiddenKey() throws IOException {
        String own = "{\"op\":\"delete\",\"key\":\"billing/a\"}";
        String readable = "{\"op\":\"delete\",\"key\":\"shared/a\"}";
        String ifForeign = ",\"conditions\":[{\"key\":\"wages/a\",\"revision\":0}]";

        assertThat(assertForbidden(
                        client.post("/batch", "{\"operations\":[" + own + "," + readable + "]}", billingAuth)))
                .startsWith("operations[1]: ");
        assertThat(assertForbidden(
                        client.post("/batch", "{\"operations\":[" + own + "]" + ifForeign + "}", billingAuth)))
                .startsWith("conditions[0]: ");
        assertThat(server.kv.writes).isZero();
    }

    @Test
    void shouldReadSeveralKeysOnlyIfAllAreReadable() throws IOException {
        server.kv.views = server.transactions;

        assertThat(client.post("/batch/get", "{\"keys\":[\"billing/a\",\"shared/a\"]}", billingAuth)
                        .status())
                .isEqualTo(200);
        assertThat(assertForbidden(client.post("/batch/get", "{\"keys\":[\"billing/a\",\"wages/a\"]}", billingAuth)))
                .startsWith("keys[1]: ");
    }

    @Test
    void shouldWaitOnlyForChangesToReadableKeys() throws IOException {
        for (String target : List.of("/watch?wait=1ms&prefix=%s/", "/watch?wait=1ms&key=%s/a", "/keys/%s/a?wait=1ms")) {
            assertForbidden(client.get(target.formatted("wages"), billingAuth));
            assertThat(client.readingChunks()
                            .get(target.formatted("shared"), billingAuth)
                            .status())
                    .as(target)
                    .isEqualTo(200);
        }
    }

    @Test
    void shouldAllowExactlyWhatSomeGrantAllows() throws IOException {
        long seed = Campaign.of("random grants", 1, 1).firstSeed();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int run = 0; run < 1700; run++) {
            List<Grant> grants = IntStream.rangeClosed(0, random.nextInt(3))
                    .mapToObj(i -> new Grant(random.nextBoolean() ? Role.READ : Role.WRITE, randomKey(random, 2)))
                    .toList();
            String token = server.tokens.issue(grants.toArray(Grant[]::new));
            String key = randomKey(random, 3);
            List<Grant> covering = grants.stream()
                    .filter(grant -> key.startsWith(grant.prefix()))
                    .toList();
            boolean writes = covering.stream().anyMatch(grant -> grant.role() == Role.WRITE);

            assertThat(List.of(
                            client.get("/keys/" + key, token).status() != 403,
                            client.get("/keys?prefix=" + key, token).status() != 403,
                            client.put("/keys/" + key, "x", token).status() != 403))
                    .as("read, list, write %s with %s", key, grants)
                    .containsExactly(!covering.isEmpty(), !covering.isEmpty(), writes);
        }
    }

    private static String randomKey(Random random, int lengthMax) {
        StringBuilder text = new StringBuilder();
        random.ints(1 + random.nextInt(lengthMax), 0, LETTERS.length()).forEach(i -> text.append(LETTERS.charAt(i)));
        return text.toString();
    }
}
