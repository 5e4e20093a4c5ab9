package io.raftkv.node.member;

import io.raftkv.api.ApiError;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.node.bootstrap.JoinOutcome;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.cluster.PeerConnectionPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.eclipse.jetty.client.BufferingResponseListener;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;

/** {@link PeerClient} on a Jetty client that the agent shares. */
public final class HttpPeerClient implements PeerClient {
    private static final int ANSWER_BYTES_MAX = 64 << 10;
    private static final Duration HELLO_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(15);
    /** Client errors that may go away by themselves: no route yet, timeout, too early, too many requests. */
    private static final Set<Integer> PASSING = Set.of(404, 408, 425, 429);

    private final HttpClient client;
    private final Optional<String> clusterToken;
    private final PeerConnectionPolicy calls;

    /** @param client started, and stopped by its owner */
    public HttpPeerClient(HttpClient client, Optional<String> clusterToken, PeerConnectionPolicy calls) {
        this.client = client;
        this.clusterToken = clusterToken;
        this.calls = calls;
    }

    @Override
    public CompletableFuture<PeerHello> hello(String baseUrl, PeerHello mine) {
        return post(calls.toRecorded(baseUrl) + "/cluster/hello", mine, HELLO_TIMEOUT)
                .thenApply(answer -> answer.status == 200 ? read(answer, PeerHello.class) : refuse(answer));
    }

    @Override
    public CompletableFuture<VersionResponse> version(String baseUrl) {
        return send(calls.toNamed(baseUrl) + "/version", HELLO_TIMEOUT, request -> {})
                .thenApply(answer -> answer.status == 200 ? read(answer, VersionResponse.class) : refuse(answer));
    }

    @Override
    public CompletableFuture<JoinOutcome> join(String baseUrl, JoinRequest request) {
        return post(calls.toNamed(baseUrl) + "/cluster/join", request, JOIN_TIMEOUT)
                .thenApply(HttpPeerClient::joinAnswer);
    }

    private static JoinOutcome joinAnswer(RawResponse answer) {
        if (answer.status == 200) {
            return new JoinOutcome.Accepted(read(answer, JoinResponse.class));
        }
        // An error of the caller stays an error; everything else may go away by itself.
        if (answer.status >= 400 && answer.status < 500 && !PASSING.contains(answer.status)) {
            return new JoinOutcome.Refused(answer.status + ": " + errorText(answer));
        }
        return refuse(answer);
    }

    private record RawResponse(String url, int status, byte[] content) {}

    private CompletableFuture<RawResponse> post(String url, Object body, Duration timeout) {
        Optional<String> shown = clusterToken.filter(token -> calls.showsSecretsTo(url));
        return send(
                url,
                timeout,
                request -> request.method(HttpMethod.POST)
                        .body(new BytesRequestContent("application/json", Json.bytes(body)))
                        .headers(headers ->
                                shown.ifPresent(token -> headers.put(HttpHeader.AUTHORIZATION, "Bearer " + token))));
    }

    private CompletableFuture<RawResponse> send(String url, Duration timeout, Consumer<Request> filling) {
        CompletableFuture<RawResponse> answered = new CompletableFuture<>();
        try {
            Request request = client.newRequest(url).timeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
            filling.accept(request);
            request.send(new BufferingResponseListener(ANSWER_BYTES_MAX) {
                @Override
                public void onComplete(Result result) {
                    if (result.isFailed()) {
                        answered.completeExceptionally(result.getFailure());
                    } else {
                        answered.complete(
                                new RawResponse(url, result.getResponse().getStatus(), getContent()));
                    }
                }
            });
        } catch (IllegalArgumentException e) {
            answered.completeExceptionally(e);
        }
        return answered;
    }

    private static <T> T read(RawResponse answer, Class<T> type) {
        try {
            return Json.mapper().readValue(answer.content, type);
        } catch (IOException e) {
            throw new IllegalStateException(answer.url + " sent a response that cannot be read: " + e.getMessage(), e);
        }
    }

    private static <T> T refuse(RawResponse answer) {
        throw new IllegalStateException(answer.url + " returned " + answer.status + ": " + errorText(answer));
    }

    /** A proxy between this node and a member may have sent the answer. */
    private static String errorText(RawResponse answer) {
        try {
            String error =
                    Json.mapper().readValue(answer.content, ApiError.class).error();
            return error == null ? "no reason given" : error;
        } catch (IOException notOurs) {
            return "this is not a response from a RaftKV agent";
        }
    }
}
