package io.raftkv.it.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.http.RawClient;
import io.raftkv.http.RawClient.Answer;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A client for one server. Single quotes in a request body become double quotes.
 *
 * @param token empty for none
 * @param observer receives each request's method and target, and its response
 */
record ConsulClient(int port, String token, BiConsumer<String, Answer> observer) {
    ConsulClient withToken(String other) {
        return new ConsulClient(port, other, observer);
    }

    /** @param request the method and target */
    Answer send(String request, String body, String... headers) {
        String[] words = request.split(" ", 2);
        String[] all = Stream.concat(Stream.of(headers), Stream.of("X-Consul-Token: " + token))
                .toArray(String[]::new);
        try (RawClient connection = RawClient.connect(port).readingChunks()) {
            Answer response = connection.request(
                    words[0], words[1], body.replace('\'', '"').getBytes(UTF_8), all);
            observer.accept(request, response);
            return response;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Answer expect(int status, String request) {
        return expect(status, request, "");
    }

    Answer expect(int status, String request, String body) {
        Answer response = send(request, body);
        assertThat(response.status())
                .withFailMessage(() -> "%.200s %.200s: expected %d, got %d %.200s"
                        .formatted(request, body, status, response.status(), response.text()))
                .isEqualTo(status);
        return response;
    }

    Answer get(String keyAndQuery) {
        return send("GET /v1/kv/" + keyAndQuery, "");
    }

    JsonNode list(String prefixAndQuery) {
        return expect(200, "GET /v1/kv/" + prefixAndQuery).json();
    }

    List<String> names(String prefixAndQuery) {
        return list(prefixAndQuery).valueStream().map(JsonNode::asText).toList();
    }

    JsonNode entry(String key) {
        return list(key).required(0);
    }

    String value(String key) {
        return expect(200, "GET /v1/kv/" + key + "?raw").text();
    }

    long index(String keyAndQuery) {
        return Long.parseLong(get(keyAndQuery).header("X-Consul-Index"));
    }

    boolean put(String keyAndQuery, String value) {
        return expect(200, "PUT /v1/kv/" + keyAndQuery, value).json().booleanValue();
    }

    boolean delete(String keyAndQuery) {
        return expect(200, "DELETE /v1/kv/" + keyAndQuery).json().booleanValue();
    }

    /** Starts a blocking query for the next change. */
    CompletableFuture<Answer> nextChange(String keyAndQuery) {
        String target = keyAndQuery + (keyAndQuery.contains("?") ? "&" : "?") + "index=" + index(keyAndQuery);
        return CompletableFuture.supplyAsync(() -> get(target), task -> DaemonThreads.start("blocking-query", task));
    }

    String createSession(String body) {
        return expect(200, "PUT /v1/session/create", body).json().required("ID").asText();
    }

    JsonNode session(String id) {
        return expect(200, "GET /v1/session/info/" + id).json().path(0);
    }

    void destroySession(String id) {
        assertThat(expect(200, "PUT /v1/session/destroy/" + id).json().booleanValue())
                .isTrue();
    }

    JsonNode transact(int status, String... steps) {
        return expect(status, "PUT /v1/txn", Arrays.toString(steps)).json();
    }

    static String step(String verb, String key, String... fields) {
        return Stream.concat(Stream.of("'Verb':'" + verb + "'", "'Key':'" + key + "'"), Stream.of(fields))
                .collect(Collectors.joining(",", "{'KV':{", "}}"));
    }
}
