package io.raftkv.it.clients;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.linearizability.Outcome;
import io.raftkv.linearizability.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Uses {@code /keys}, {@code /batch} and {@code /batch/get}. */
record NativeKvProtocol(boolean staleReads) implements KvProtocol {
    private static final Pattern FAILED_CONDITION = Pattern.compile("conditions\\[(\\d+)]");

    @Override
    public ApiCall encode(Request request) {
        if (request instanceof Request.Read read) {
            String first = read.keys().iterator().next();
            if (read.keys().size() > 1 && ThreadLocalRandom.current().nextBoolean()) {
                return new ApiCall(
                        "POST",
                        "/batch/get" + (staleReads ? "?consistency=stale" : ""),
                        Json.text(Map.of("keys", read.keys())),
                        "Content-Type",
                        "application/json");
            }
            String path = read.keys().size() == 1
                    ? "/keys/" + first + (staleReads ? "?consistency=stale" : "")
                    : "/keys?values=true&prefix=" + first.substring(0, first.indexOf('/') + 1)
                            + (staleReads ? "&consistency=stale" : "");
            return new ApiCall("GET", path, null);
        }
        Request.Write write = (Request.Write) request;
        Request.Change change = write.changes().get(0);
        if (!write.isSingle()) {
            return new ApiCall("POST", "/batch", batch(write), "Content-Type", "application/json");
        }
        return new ApiCall(
                change.value() == null ? "DELETE" : "PUT", "/keys/" + change.key(), change.value(), tags(write));
    }

    @Override
    public Optional<ErrorCode> error(TestResponse response) {
        return response.status() < 300
                ? Optional.empty()
                : Optional.of(ErrorCode.valueOf(response.code()))
                        .filter(code -> code != ErrorCode.KEY_NOT_FOUND && code != ErrorCode.CONDITION_FAILED);
    }

    @Override
    public Outcome outcome(Request request, TestResponse response) {
        if (request instanceof Request.Read read) {
            return new Outcome.Seen(read.keys().size() > 1 ? listed(response) : single(read, response));
        }
        Request.Write write = (Request.Write) request;
        if (response.status() == 412) {
            Matcher condition = FAILED_CONDITION.matcher(response.text());
            int failed = condition.find() ? Integer.parseInt(condition.group(1)) : 0;
            return new Outcome.Refused(
                    write.conditions().get(failed).key(),
                    response.json().path("revision").asLong());
        }
        List<Long> revisions = new ArrayList<>();
        if (!write.isSingle()) {
            response.json()
                    .path("results")
                    .forEach(result -> revisions.add(result.path("revision").asLong()));
        } else {
            revisions.add(write.changes().get(0).value() == null ? 0 : response.revision());
        }
        return new Outcome.Written(revisions);
    }

    private static String[] tags(Request.Write write) {
        if (write.conditions().isEmpty()) {
            return new String[0];
        }
        long revision = write.conditions().get(0).revision();
        return revision == 0 ? new String[] {"If-None-Match", "*"} : new String[] {"If-Match", "\"" + revision + "\""};
    }

    private static String batch(Request.Write write) {
        ObjectNode body = Json.mapper().createObjectNode();
        ArrayNode operations = body.putArray("operations");
        for (Request.Change change : write.changes()) {
            ObjectNode operation = operations.addObject().put("key", change.key());
            if (change.value() == null) {
                operation.put("op", "delete");
            } else {
                operation.put("op", "put").put("value", change.value());
            }
        }
        ArrayNode conditions = body.putArray("conditions");
        write.conditions()
                .forEach(condition ->
                        conditions.addObject().put("key", condition.key()).put("revision", condition.revision()));
        return body.toString();
    }

    private static Map<String, Outcome.Version> single(Request.Read read, TestResponse response) {
        return response.status() == 404
                ? Map.of()
                : Map.of(read.keys().iterator().next(), new Outcome.Version(response.text(), response.revision()));
    }

    private static Map<String, Outcome.Version> listed(TestResponse response) {
        Map<String, Outcome.Version> versions = new HashMap<>();
        for (JsonNode item : response.json().path("keys")) {
            if (!item.isNull()) {
                versions.put(
                        item.path("key").asText(),
                        new Outcome.Version(
                                item.path("value").asText(),
                                item.path("revision").asLong()));
            }
        }
        return versions;
    }
}
