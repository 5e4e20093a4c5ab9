package io.raftkv.ctl.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.sun.net.httpserver.HttpExchange;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.BatchCondition;
import io.raftkv.api.kv.BatchGetRequest;
import io.raftkv.api.kv.BatchGetResponse;
import io.raftkv.api.kv.BatchOperation;
import io.raftkv.api.kv.BatchOperationResult;
import io.raftkv.api.kv.BatchRequest;
import io.raftkv.api.kv.BatchResponse;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.command.Bytes;
import io.raftkv.command.FormatVersions;
import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.StoredEntry;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.testing.FakeAgent.FakeFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Implements the {@code /keys} and {@code /batch} routes of a {@link FakeAgent}. */
final class FakeKeys {
    private static final int REQUEST_BYTES_MAX = 1 << 20;

    /** A batch that contains this key fails with {@code OUTCOME_UNKNOWN}. */
    private static final String OUTCOME_UNKNOWN_KEY = "lost";

    private final FakeCluster cluster;

    FakeKeys(FakeCluster cluster) {
        this.cluster = cluster;
    }

    void handle(HttpExchange exchange, String path, byte[] body) throws IOException {
        if (body.length > REQUEST_BYTES_MAX) {
            throw new FakeFailure(ErrorCode.TOO_LARGE, "the body is larger than 1 MiB", null);
        }
        if (path.equals("/batch")) {
            FakeAgent.answer(exchange, 200, batch(Json.mapper().readValue(body, BatchRequest.class)));
        } else if (path.equals(BatchGetRequest.PATH)) {
            FakeAgent.answer(exchange, 200, batchGet(Json.mapper().readValue(body, BatchGetRequest.class)));
        } else if (path.equals("/keys")) {
            FakeAgent.answer(exchange, 200, page(exchange.getRequestURI().getRawQuery()));
        } else {
            handleSingleKey(exchange, Bytes.wrap(decode(path.substring("/keys/".length()))), body);
        }
    }

    private void handleSingleKey(HttpExchange exchange, Bytes key, byte[] body) throws IOException {
        StoredEntry entry = cluster.data.get(key);
        switch (exchange.getRequestMethod()) {
            case "GET" -> {
                if (entry == null) {
                    throw new FakeFailure(ErrorCode.KEY_NOT_FOUND, "no such key", null);
                }
                exchange.getResponseHeaders().set("ETag", "\"" + entry.revision() + "\"");
                if (entry.life() instanceof KeyTtl.Timed timed) {
                    exchange.getResponseHeaders().set(SessionApi.EXPIRES_IN, "" + (timed.leftMillis() + 999) / 1000);
                } else if (entry.life() instanceof KeyTtl.OfSession session) {
                    exchange.getResponseHeaders().set(SessionApi.SESSION, session.id());
                }
                if (entry.life() instanceof KeyTtl.Held held) {
                    exchange.getResponseHeaders().set(SessionApi.HOLDER, held.session());
                }
                if (entry.flags() != 0) {
                    exchange.getResponseHeaders().set(KeyFlags.HEADER, KeyFlags.format(entry.flags()));
                }
                exchange.sendResponseHeaders(200, entry.value().length == 0 ? -1 : entry.value().length);
                exchange.getResponseBody().write(entry.value());
            }
            case "PUT" -> {
                Map<String, String> query = parameters(exchange.getRequestURI().getRawQuery());
                KeyTtl life = life(query.get("ttl"));
                long flags = flags(query.get("flags"));
                checkConditions(exchange, entry);
                exchange.getResponseHeaders().set("ETag", "\"" + cluster.put(key, body, life, flags) + "\"");
                exchange.sendResponseHeaders(201, -1);
            }
            case "DELETE" -> {
                checkConditions(exchange, entry);
                cluster.data.remove(key);
                exchange.sendResponseHeaders(204, -1);
            }
            default -> throw new FakeFailure(ErrorCode.METHOD_NOT_ALLOWED, "method", null);
        }
    }

    private KeyTtl life(String ttl) {
        if (ttl == null) {
            return KeyTtl.PERMANENT;
        }

        cluster.commandFormat = Math.max(cluster.commandFormat, FormatVersions.TTL);
        return new KeyTtl.Timed(ValueParsers.duration(ttl).toMillis());
    }

    private long flags(String text) {
        if (text != null && cluster.commandFormat < FormatVersions.CONSUL) {
            throw new FakeFailure(ErrorCode.NOT_SUPPORTED, "flags are not enabled", null);
        }
        return text == null ? 0 : Long.parseUnsignedLong(text);
    }

    private static void checkConditions(HttpExchange exchange, StoredEntry entry) {
        long revision = entry == null ? 0 : entry.revision();
        String match = exchange.getRequestHeaders().getFirst("If-Match");
        boolean absent = "*".equals(exchange.getRequestHeaders().getFirst("If-None-Match"));
        boolean matches = match == null || (match.equals("*") ? entry != null : match.equals("\"" + revision + "\""));
        if ((absent && entry != null) || !matches) {
            throw new FakeFailure(ErrorCode.CONDITION_FAILED, "the key has revision " + revision, revision);
        }
    }

    private BatchResponse batch(BatchRequest request) {
        for (BatchCondition each : request.conditions() == null ? List.<BatchCondition>of() : request.conditions()) {
            StoredEntry entry = cluster.data.get(Bytes.wrap(decode(each.key(), each.keyEncoding())));
            long revision = entry == null ? 0 : entry.revision();
            if (revision != each.revision()) {
                throw new FakeFailure(ErrorCode.CONDITION_FAILED, "a key has revision " + revision, revision);
            }
        }
        if (request.operations().stream()
                .anyMatch(each ->
                        Bytes.wrap(decode(each.key(), each.keyEncoding())).equals(Bytes.utf8(OUTCOME_UNKNOWN_KEY)))) {
            throw new FakeFailure(ErrorCode.OUTCOME_UNKNOWN, "no result came", null);
        }
        List<BatchOperationResult> results = new ArrayList<>();
        for (BatchOperation operation : request.operations()) {
            byte[] key = decode(operation.key(), operation.keyEncoding());
            if (operation.op().equals("delete")) {
                boolean existed = cluster.data.remove(Bytes.wrap(key)) != null;
                results.add(new BatchOperationResult("delete", 0, existed));
                continue;
            }
            long revision = cluster.put(
                    Bytes.wrap(key),
                    decode(operation.value(), operation.encoding()),
                    life(operation.ttl()),
                    flags(operation.flags()));
            results.add(new BatchOperationResult("put", revision, false));
        }
        return new BatchResponse(cluster.revision, results);
    }

    private BatchGetResponse batchGet(BatchGetRequest request) {
        List<JsonNode> keys = new ArrayList<>();
        for (String name : request.keys()) {
            byte[] key = decode(name, request.keyEncoding());
            StoredEntry entry = cluster.data.get(Bytes.wrap(key));
            keys.add(entry == null ? null : new KeyRecord(key, entry.value(), entry.revision(), entry.life()).toJson());
        }
        return new BatchGetResponse(keys, cluster.revision);
    }

    private static byte[] decode(String text, String encoding) {
        return "base64".equals(encoding) ? Base64.getDecoder().decode(text) : text.getBytes(StandardCharsets.UTF_8);
    }

    private static Map<String, String> parameters(String query) {
        Map<String, String> parameters = new HashMap<>();
        for (String part : query == null ? new String[0] : query.split("&")) {
            String[] pair = part.split("=", 2);
            parameters.put(pair[0], URLDecoder.decode(pair[1].replace("+", "%2B"), StandardCharsets.UTF_8));
        }
        return parameters;
    }

    private KeysResponse page(String query) {
        Map<String, String> parameters = parameters(query);
        int limit = Integer.parseInt(parameters.get("limit"));
        Bytes prefix = Bytes.utf8(parameters.getOrDefault("prefix", ""));
        Bytes start = Bytes.utf8(parameters.getOrDefault("start", ""));
        Bytes cursor = Bytes.utf8(parameters.getOrDefault("cursor", ""));
        List<JsonNode> keys = new ArrayList<>();
        List<Integer> percentEncoded = new ArrayList<>();
        List<Map.Entry<Bytes, StoredEntry>> entries = new ArrayList<>(cluster.data.entrySet());
        if (parameters.containsKey("reverse")) { // correct only for the first page
            Collections.reverse(entries);
        }
        for (Map.Entry<Bytes, StoredEntry> each : entries) {
            if (!each.getKey().startsWith(prefix)
                    || each.getKey().compareTo(start) < 0
                    || each.getKey().compareTo(cursor) <= 0) {
                continue;
            }
            if (keys.size() == limit) {
                String last = new String(lastKey(keys), StandardCharsets.UTF_8);
                return new KeysResponse(keys, keys.size(), true, last, percentEncoded, cluster.revision);
            }
            byte[] key = each.getKey().unsafeArray();
            StoredEntry entry = each.getValue();
            ObjectNode item = new KeyRecord(key, entry.value(), entry.revision(), entry.life(), entry.flags()).toJson();
            if (entry.life() instanceof KeyTtl.Held held) {
                item.put("holder", held.session());
            }
            if (item.has("ttl_ms")) {
                item.set("expires_in_ms", item.remove("ttl_ms"));
            }
            if ("true".equals(parameters.get("values"))) {
                keys.add(item);
            } else if (item.has("key_encoding")) {
                percentEncoded.add(keys.size());
                keys.add(TextNode.valueOf(HexFormat.of().withPrefix("%").formatHex(key)));
            } else {
                keys.add(item.get("key"));
            }
        }
        return new KeysResponse(keys, keys.size(), false, null, percentEncoded, cluster.revision);
    }

    private static byte[] lastKey(List<JsonNode> keys) {
        JsonNode last = keys.get(keys.size() - 1);
        return last.isTextual()
                ? last.textValue().getBytes(StandardCharsets.UTF_8)
                : KeyRecord.parse(last).key();
    }

    private static byte[] decode(String rawPath) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < rawPath.length(); i++) {
            if (rawPath.charAt(i) == '%') {
                bytes.write(Integer.parseInt(rawPath.substring(i + 1, i + 3), 16));
                i += 2;
            } else {
                bytes.write(rawPath.charAt(i));
            }
        }
        return bytes.toByteArray();
    }
}
