package io.raftkv.node.member;

import io.raftkv.api.ApiError;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.InitStatus;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.event.EventRecords;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.node.bootstrap.JoinOutcome;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.cluster.PeerConnectionPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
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

/** Implements {@link PeerClient} with the agent's shared Jetty client. */
public final class HttpPeerClient implements PeerClient {
    private static final int MAX_RESPONSE_BYTES = 64 << 10;
    private static final Duration HELLO_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(15);
    /** Client errors that may be transient: no route yet, timeout, too early and too many requests. */
    private static final Set<Integer> RETRYABLE_STATUSES = Set.of(404, 408, 425, 429);

    private final HttpClient client;
    private final Optional<String> clusterToken;
    private final PeerConnectionPolicy calls;

    /** @param client a started client, which its owner stops */
    public HttpPeerClient(HttpClient client, Optional<String> clusterToken, PeerConnectionPolicy calls) {
        this.client = client;
        this.clusterToken = clusterToken;
        this.calls = calls;
    }

    @Override
    public CompletableFuture<PeerHello> hello(String baseUrl, PeerHello localHello) {
        return post(calls.resolveRecordedUrl(baseUrl) + "/cluster/hello", localHello, HELLO_TIMEOUT)
                .thenApply(response -> response.status == 200 ? read(response, PeerHello.class) : fail(response));
    }

    @Override
    public CompletableFuture<VersionResponse> version(String baseUrl) {
        return send(calls.resolveConfiguredUrl(baseUrl) + "/version", HELLO_TIMEOUT, request -> {})
                .thenApply(response -> response.status == 200 ? read(response, VersionResponse.class) : fail(response));
    }

    @Override
    public CompletableFuture<JoinOutcome> join(String baseUrl, JoinRequest request) {
        return post(calls.resolveConfiguredUrl(baseUrl) + "/cluster/join", request, JOIN_TIMEOUT)
                .thenApply(HttpPeerClient::toJoinResult);
    }

    @Override
    public CompletableFuture<Optional<InitStatus>> initStatus(String baseUrl) {
        return send(calls.resolveConfiguredUrl(baseUrl) + InitStatus.PATH, HELLO_TIMEOUT, request -> {})
                .thenApply(response -> switch (response.status) {
                    case 200 -> Optional.of(read(response, InitStatus.class));
                    case 404 -> Optional.empty();
                    default -> fail(response);
                });
    }

    @Override
    public CompletableFuture<Void> submitEvents(String baseUrl, EventRecords records) {
        return post(calls.resolveRecordedUrl(baseUrl) + EventRecords.SUBMIT_PATH, records, HELLO_TIMEOUT)
                .thenApply(response -> response.status == 204 ? null : fail(response));
    }

    private static JoinOutcome toJoinResult(RawResponse response) {
        if (response.status == 200) {
            return new JoinOutcome.Accepted(read(response, JoinResponse.class));
        }
        // A client error is permanent. Anything else may be transient.
        if (response.status >= 400 && response.status < 500 && !RETRYABLE_STATUSES.contains(response.status)) {
            Map<String, String> details = error(response).map(ApiError::details).orElse(Map.of());
            return new JoinOutcome.Refused(
                    response.status + ": " + details.getOrDefault(JoinOutcome.Refused.REASON, errorText(response)),
                    Optional.ofNullable(details.get(JoinOutcome.Refused.REMEDY)),
                    details.containsKey(HealthProblem.NEEDS_REBUILD));
        }
        // A waiting peer quotes its own last problem. Two such nodes would otherwise quote each other without limit.
        if (error(response).map(ApiError::code).equals(Optional.of(ErrorCode.NOT_READY.name()))) {
            throw new IllegalStateException("that node is not ready");
        }
        return fail(response);
    }

    private record RawResponse(String url, int status, byte[] content) {}

    private CompletableFuture<RawResponse> post(String url, Object body, Duration timeout) {
        Optional<String> bearerToken = clusterToken.filter(token -> calls.sendsCredentialsTo(url));
        return send(
                url,
                timeout,
                request -> request.method(HttpMethod.POST)
                        .body(new BytesRequestContent("application/json", Json.bytes(body)))
                        .headers(headers -> bearerToken.ifPresent(
                                token -> headers.put(HttpHeader.AUTHORIZATION, "Bearer " + token))));
    }

    private CompletableFuture<RawResponse> send(String url, Duration timeout, Consumer<Request> customizer) {
        CompletableFuture<RawResponse> future = new CompletableFuture<>();
        try {
            Request request = client.newRequest(url).timeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
            customizer.accept(request);
            request.send(new BufferingResponseListener(MAX_RESPONSE_BYTES) {
                @Override
                public void onComplete(Result result) {
                    if (result.isFailed()) {
                        future.completeExceptionally(result.getFailure());
                    } else {
                        future.complete(
                                new RawResponse(url, result.getResponse().getStatus(), getContent()));
                    }
                }
            });
        } catch (IllegalArgumentException e) {
            future.completeExceptionally(e);
        }
        return future;
    }

    private static <T> T read(RawResponse response, Class<T> type) {
        try {
            return Json.mapper().readValue(response.content, type);
        } catch (IOException e) {
            throw new IllegalStateException(
                    response.url + " sent a response that cannot be read: " + e.getMessage(), e);
        }
    }

    private static <T> T fail(RawResponse response) {
        throw new IllegalStateException(response.url + " returned " + response.status + ": " + errorText(response));
    }

    /** Extracts the error message, allowing for a response that came from a proxy. */
    private static String errorText(RawResponse response) {
        return error(response)
                .map(body -> Objects.requireNonNullElse(body.error(), "no reason given"))
                .orElse("this is not a response from a RaftKV agent");
    }

    private static Optional<ApiError> error(RawResponse response) {
        try {
            return Optional.ofNullable(Json.mapper().readValue(response.content, ApiError.class));
        } catch (IOException unparsable) {
            return Optional.empty();
        }
    }
}
