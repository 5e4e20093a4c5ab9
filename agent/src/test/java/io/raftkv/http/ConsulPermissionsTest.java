package io.raftkv.http;

import static io.raftkv.http.RandomGrants.KEYS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Role;
import io.raftkv.auth.Tokens;
import io.raftkv.campaign.Campaign;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the access rules in consul-api.md. */
@Tag("seeded")
final class ConsulPermissionsTest {
    private final TestServer server = new TestServer();
    private RawClient client;
    private String token;

    @BeforeEach
    void start() throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        server.transactions.apply(new Command.EnableConsul(Bytes.utf8("dc1")));
        client = server.start().client();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void shouldAllowAnOperationOnlyIfOneGrantCoversAllItsKeys() {
        Campaign.of("Consul grants", 40, 2000).forEachSeed(seed -> {
            Random random = new Random(seed);
            RandomGrants grants = drawToken(random);
            String key = RandomGrants.pick(random, KEYS);
            boolean reads = grants.allow(Role.READ, List.of(key));
            boolean writes = grants.allow(Role.WRITE, List.of(key));
            boolean writesTree = grants.allow(Role.WRITE, RandomGrants.keysBelow(key));

            check(reads, "GET", key);
            checkStep(reads, "get", key);
            checkStep(grants.allow(Role.READ, RandomGrants.keysBelow(key)), "get-tree", key);
            check(writes, "PUT", key);
            checkStep(writes, "set", key);
            check(writes, "DELETE", key);
            check(writesTree, "DELETE", key + "?recurse");
            checkStep(writesTree, "delete-tree", key);
        });
    }

    @Test
    void shouldListEachReadableKeyOnceAndReportFiltering() {
        Campaign.of("Consul lists", 40, 2000).forEachSeed(seed -> {
            RandomGrants grants = drawToken(new Random(seed));
            for (String prefix : List.of("", "a", "ab")) {
                List<String> existing = RandomGrants.keysBelow(prefix);
                List<String> readable = existing.stream()
                        .filter(key -> grants.allow(Role.READ, List.of(key)))
                        .toList();

                RawClient.Answer list = client.get("/v1/kv/" + prefix + "?keys", token);

                assertThat(list.status()).isEqualTo(readable.isEmpty() ? 404 : 200);
                assertThat(list.json()).extracting(JsonNode::asText).isEqualTo(readable);
                assertThat(list.header("X-Consul-Results-Filtered-By-ACLs"))
                        .isEqualTo(readable.equals(existing) ? null : "true");
            }
        });
    }

    /** Also restores all keys. */
    private RandomGrants drawToken(Random random) {
        KEYS.forEach(key -> server.transactions.set(key, "v"));
        RandomGrants grants = RandomGrants.draw(random);
        token = grants.issue(server.tokens);
        return grants;
    }

    private void check(boolean allowed, String method, String target) throws IOException {
        assertOutcome(allowed, 403, method, "/v1/kv/" + target, "");
    }

    private void checkStep(boolean allowed, String verb, String key) throws IOException {
        assertOutcome(allowed, 409, "PUT", "/v1/txn", "[{\"KV\":{\"Verb\":\"" + verb + "\",\"Key\":\"" + key + "\"}}]");
    }

    private void assertOutcome(boolean allowed, int denial, String method, String target, String body)
            throws IOException {
        long revision = server.transactions.header().revision();
        RawClient.Answer response =
                client.request(method, target, Bytes.utf8(body).unsafeArray(), token);

        assertThat(response.status()).as("%s %s %s", method, target, body).isEqualTo(allowed ? 200 : denial);
        if (!allowed) {
            assertThat(response.text()).contains("Permission denied");
            assertThat(server.transactions.header().revision()).isEqualTo(revision);
        }
    }
}
