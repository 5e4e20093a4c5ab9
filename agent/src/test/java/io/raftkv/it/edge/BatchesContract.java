package io.raftkv.it.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.command.Bytes;
import io.raftkv.http.RawClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares random batches with a model. A batch checks its conditions first, and then applies all of its operations in
 * order, or none.
 */
@Tag("seeded")
abstract class BatchesContract {
    private static final int BATCHES = Campaign.scaled(120, 10_000);
    private static final int KEYS = 8;

    @RegisterExtension
    static final SharedAgents AGENTS = new SharedAgents();

    private record Value(Bytes bytes, long revision) {}

    @ParameterizedTest
    @EnumSource
    void shouldApplyAtomicallyAndMatchModel(TargetRole targetRole) throws IOException {
        long seed = Campaign.of("batches against a model", 1, 1).firstSeed();
        System.out.println("batches against a model, " + targetRole + ": " + BATCHES + " batches, seed " + seed);
        Random random = new Random(seed * 31 + targetRole.ordinal());
        try (ApiClient client = AGENTS.client(targetRole);
                ApiClient reader = AGENTS.client(targetRole.other())) {
            List<Bytes> keys = new ArrayList<>();
            for (int i = 0; i < KEYS; i++) {
                keys.add(Keys.join(
                        Keys.of("batch-" + targetRole + "/"), i % 2 == 0 ? Keys.of("" + i) : Keys.random(random, 6)));
            }
            Map<Bytes, Value> model = new TreeMap<>();
            for (int i = 0; i < BATCHES; i++) {
                runOne(client, random, keys, model);
                if (i % 20 == 0) {
                    assertMatches(reader, keys, model);
                }
            }
            assertMatches(reader, keys, model);
        }
    }

    private static void runOne(ApiClient client, Random random, List<Bytes> keys, Map<Bytes, Value> model)
            throws IOException {
        ObjectNode batch = Json.mapper().createObjectNode();
        int failing = addConditions(batch.putArray("conditions"), random, keys, model);
        long before = client.stateRevision();
        Map<Bytes, Value> next = new TreeMap<>(model);
        long revision = before;
        // Each expected result is {revision, 1 if the key existed}.
        List<long[]> results = new ArrayList<>();
        ArrayNode operations = batch.putArray("operations");
        int count = random.nextInt(6) + (batch.path("conditions").isEmpty() ? 1 : 0);
        for (int i = 0; i < count; i++) {
            Bytes key = keys.get(random.nextInt(keys.size()));
            ObjectNode operation = operations.addObject();
            setKey(operation, key, random.nextBoolean());
            boolean existed = next.containsKey(key);
            if (random.nextInt(3) == 0) {
                operation.put("op", "delete");
                next.remove(key);
                revision += existed ? 1 : 0;
                results.add(new long[] {0, existed ? 1 : 0});
            } else {
                Bytes value = random.nextBoolean() ? Keys.of("text \u20ac " + i) : Keys.random(random, 30);
                operation.put("op", "put").put("value", Keys.base64(value)).put("encoding", "base64");
                revision++;
                next.put(key, new Value(value, revision));
                results.add(new long[] {revision, existed ? 1 : 0});
            }
        }
        RawClient.Answer response = client.batch(batch.toString());
        if (failing >= 0) {
            assertThat(response.status()).as("%s: %s", batch, response.text()).isEqualTo(412);
            assertThat(response.json().path("error").asText()).contains("conditions[" + failing + "]");
            Bytes key = keys.stream()
                    .filter(candidate ->
                            keyOf(batch.path("conditions").get(failing)).equals(candidate))
                    .findFirst()
                    .orElseThrow();
            long actual = model.containsKey(key) ? model.get(key).revision() : 0;
            assertThat(response.json().path("revision").asLong(-1)).isEqualTo(actual);
            assertThat(client.stateRevision()).as("nothing changed").isEqualTo(before);
            return;
        }
        assertThat(response.status()).as("%s: %s", batch, response.text()).isEqualTo(200);
        assertThat(response.json().path("revision").asLong()).isEqualTo(revision);
        JsonNode output = response.json().path("results");
        assertThat(output).hasSize(results.size());
        for (int i = 0; i < results.size(); i++) {
            assertThat(output.get(i).path("revision").asLong()).as("%s", batch).isEqualTo(results.get(i)[0]);
            assertThat(output.get(i).path("existed").asBoolean()).isEqualTo(results.get(i)[1] == 1);
            assertThat(output.get(i).path("op")).isEqualTo(operations.get(i).path("op"));
        }
        assertThat(client.stateRevision()).isEqualTo(revision);
        model.clear();
        model.putAll(next);
    }

    /** Adds random conditions, and returns the index of the first false one, or -1 if all hold. */
    private static int addConditions(ArrayNode conditions, Random random, List<Bytes> keys, Map<Bytes, Value> model) {
        int failing = -1;
        int count = random.nextInt(4);
        for (int i = 0; i < count; i++) {
            Bytes key = keys.get(random.nextInt(keys.size()));
            long actual = model.containsKey(key) ? model.get(key).revision() : 0;
            long wanted = random.nextInt(6) == 0 ? (actual == 0 ? 1 : random.nextBoolean() ? 0 : actual - 1) : actual;
            setKey(conditions.addObject().put("revision", wanted), key, random.nextBoolean());
            if (wanted != actual && failing < 0) {
                failing = i;
            }
        }
        return failing;
    }

    /** Sets the key as text if that is requested and the key is valid UTF-8, and otherwise in Base64. */
    private static void setKey(ObjectNode node, Bytes key, boolean asText) {
        if (asText && Keys.of(key.toUtf8()).equals(key)) {
            node.put("key", key.toUtf8());
        } else {
            node.put("key", Keys.base64(key)).put("key_encoding", "base64");
        }
    }

    private static Bytes keyOf(JsonNode node) {
        return Keys.decoded(node.path("key").asText(), node.path("key_encoding").asText());
    }

    private static void assertMatches(ApiClient reader, List<Bytes> keys, Map<Bytes, Value> model) throws IOException {
        for (Bytes key : keys) {
            RawClient.Answer response = reader.get("/keys/" + Keys.plain(key));
            Value value = model.get(key);
            if (value == null) {
                assertThat(response.status()).isEqualTo(404);
            } else {
                assertThat(Bytes.wrap(response.body())).isEqualTo(value.bytes());
                assertThat(ApiClient.revision(response)).isEqualTo(value.revision());
            }
        }
    }
}
