package io.raftkv.it.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Calls the JSON gateway. In a request, {@code '} stands for a quotation mark, and {@code <text>} for the text in Base64. */
record GatewayClient(HttpClient http, String url, String token) {
    private static final Pattern TEXT = Pattern.compile("<([^>]*)>");

    /** A response whose lines are read on demand. Closing it cancels the RPC. */
    record Lines(int status, InputStream body, BufferedReader reader) implements AutoCloseable {
        JsonNode next() throws IOException {
            return Json.mapper().readTree(reader.readLine());
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }

    static String expand(String json) {
        return TEXT.matcher(json.replace('\'', '"'))
                .replaceAll(text ->
                        '"' + Base64.getEncoder().encodeToString(text.group(1).getBytes(UTF_8)) + '"');
    }

    static String decode(JsonNode bytes) {
        return new String(Base64.getDecoder().decode(bytes.asText()), UTF_8);
    }

    CompletableFuture<Lines> start(String path, String json) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + "/v3/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(expand(json)));
        if (token != null) {
            request.header("Authorization", token);
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofInputStream())
                .thenApply(response -> new Lines(
                        response.statusCode(),
                        response.body(),
                        new BufferedReader(new InputStreamReader(response.body(), UTF_8))));
    }

    Lines open(String path, String json) {
        return start(path, json).orTimeout(30, TimeUnit.SECONDS).join();
    }

    JsonNode call(String path, String json) throws IOException {
        try (Lines response = open(path, json)) {
            return Json.mapper().readTree(response.body().readAllBytes());
        }
    }

    /** Sends a request, and returns {@code 200 BODY} with a normalized body, or {@code STATUS GRPC_CODE MESSAGE}. */
    String callAsText(String path, String json) throws IOException {
        try (Lines response = open(path, json)) {
            JsonNode body = Json.mapper().readTree(response.body().readAllBytes());
            if (response.status() != 200) {
                return response.status() + " " + body.required("code") + " "
                        + body.required("message").asText();
            }
            return "200 " + normalize(body);
        }
    }

    /** Converts a body to the notation of requests, omits its headers, and replaces revisions and lease IDs by N. */
    static String normalize(JsonNode body) {
        // The order of fields has no meaning, and RaftKV streams the keys last.
        for (String field : List.of("more", "count")) {
            if (body.has(field)) {
                ((ObjectNode) body).set(field, ((ObjectNode) body).remove(field));
            }
        }
        String json = body.toString()
                .replace('"', '\'')
                .replaceAll("'header':\\{[^}]*},?", "")
                .replaceAll("(_revision|rev|lease|ID)':'\\d+'", "$1':N");
        return Pattern.compile("(key|value|name)':'([^']*)'")
                .matcher(json)
                .replaceAll(field -> "$1':<" + new String(Base64.getDecoder().decode(field.group(2)), UTF_8) + ">");
    }
}
