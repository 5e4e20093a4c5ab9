package io.raftkv.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.linearizability.Outcome;
import io.raftkv.linearizability.Request;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Uses {@code /v1/kv} and {@code /v1/txn}. Every 404 is recorded as a missing key, as Consul clients read it. */
final class ConsulKvProtocol implements KvProtocol {
    @Override
    public ApiCall encode(Request request) {
        String key = request.keys().iterator().next();
        if (!(request instanceof Request.Write write)) {
            return new ApiCall(
                    "GET",
                    "/v1/kv/"
                            + (request.keys().size() == 1 ? key : key.substring(0, key.indexOf('/') + 1) + "?recurse"),
                    null);
        }
        if (needsTransaction(write)) {
            return new ApiCall("PUT", "/v1/txn", transaction(write));
        }
        String value = write.changes().get(0).value();
        String query = write.conditions().isEmpty()
                ? ""
                : "?cas=" + write.conditions().get(0).revision();
        return new ApiCall(value == null ? "DELETE" : "PUT", "/v1/kv/" + key + query, value);
    }

    @Override
    public Optional<ErrorCode> error(TestResponse response) {
        assertThat(response.status()).as("%s", response).isIn(200, 404, 409, 500);
        return response.status() == 500
                ? Optional.of(ErrorCode.valueOf(response.text().split(":", 2)[0]))
                : Optional.empty();
    }

    @Override
    public Outcome outcome(Request request, TestResponse response) {
        if (!(request instanceof Request.Write write)) {
            return new Outcome.Seen(response.status() == 404 ? Map.of() : versions(response.json()));
        }
        assertThat(response.status()).as("%s", response).isNotEqualTo(404);
        JsonNode json = response.json();
        if (response.status() == 409 || (json.isBoolean() && !json.asBoolean())) {
            return new Outcome.Refused(
                    write.conditions().get(json.at("/Errors/0/OpIndex").asInt()).key(), Outcome.Refused.UNREPORTED);
        }
        Map<String, Outcome.Version> results = versions(json.findValues("KV"));
        return new Outcome.Written(write.changes().stream()
                .map(change -> change.value() == null || json.isBoolean()
                        ? 0
                        : results.get(change.key()).revision())
                .toList());
    }

    /** A {@code DELETE} with {@code cas} succeeds for an absent key, unlike the history's conditional delete. */
    private static boolean needsTransaction(Request.Write write) {
        return !write.isSingle()
                || (write.changes().get(0).value() == null
                        && !write.conditions().isEmpty());
    }

    private static String transaction(Request.Write write) {
        ArrayNode steps = Json.mapper().createArrayNode();
        for (Request.Condition condition : write.conditions()) {
            addStep(steps, condition.revision() == 0 ? "check-not-exists" : "check-index", condition.key())
                    .put("Index", condition.revision());
        }
        for (Request.Change change : write.changes()) {
            if (change.value() == null) {
                addStep(steps, "delete", change.key());
            } else {
                addStep(steps, "set", change.key()).put("Value", change.value().getBytes(StandardCharsets.UTF_8));
            }
        }
        return steps.toString();
    }

    private static ObjectNode addStep(ArrayNode steps, String verb, String key) {
        return steps.addObject().putObject("KV").put("Verb", verb).put("Key", key);
    }

    /** Returns each key's last entry. */
    private static Map<String, Outcome.Version> versions(Iterable<JsonNode> entries) {
        Map<String, Outcome.Version> versions = new HashMap<>();
        for (JsonNode entry : entries) {
            String value =
                    new String(Base64.getDecoder().decode(entry.path("Value").asText("")), StandardCharsets.UTF_8);
            versions.put(
                    entry.path("Key").asText(),
                    new Outcome.Version(value, entry.path("ModifyIndex").asLong()));
        }
        return versions;
    }
}
