package io.raftkv.it.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The JDK's client with its default settings, which include an attempt to upgrade to HTTP/2. */
final class JavaClient implements Client {
    private final HttpClient http = HttpClient.newHttpClient();

    @Override
    public int send(String method, String url, String body, String header, String value, Consumer<String> lines)
            throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, body.equals(NO_BODY) ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                .header(header, value)
                .build();
        try {
            HttpResponse<Stream<String>> response = http.send(request, HttpResponse.BodyHandlers.ofLines());
            response.body().forEach(lines);
            return response.statusCode();
        } catch (IOException | UncheckedIOException e) {
            return 0;
        }
    }
}
