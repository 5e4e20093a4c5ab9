package io.raftkv.restart;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.WWWAuthenticationProtocolHandler;
import org.eclipse.jetty.http.HttpHeader;

/**
 * The HTTP client that a coordinated restart uses to query the cluster's agents. They still run the previous version.
 * An {@link IOException} names the agent that did not respond,
 * or gives the reason for a rejection.
 */
public final class RestartClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String LEASE = "/admin/lease";

    private final HttpClient client;
    private final Supplier<Optional<String>> token;

    /**
     * Creates a client.
     *
     * @param token supplies an admin token if the cluster requires one
     */
    public RestartClient(HttpClient client, Supplier<Optional<String>> token) {
        this.client = client;
        this.token = token;
        // This handler hides the body of a 401.
        client.getProtocolHandlers().remove(WWWAuthenticationProtocolHandler.NAME);
    }

    /** Returns the agent's health regardless of HTTP status, because an unhealthy agent's response has the reason. */
    HealthResponse health(String agent) throws IOException, InterruptedException {
        return Json.mapper().readValue(send(request("GET", agent + "/health")).getContent(), HealthResponse.class);
    }

    boolean isReady(String agent) throws InterruptedException {
        try {
            return send(request("GET", agent + "/ready")).getStatus() == 200;
        } catch (IOException unreachable) {
            return false;
        }
    }

    LeaderResponse leader(String agent) throws IOException, InterruptedException {
        return call(request("GET", agent + "/cluster/leader"), LeaderResponse.class);
    }

    NodesResponse nodes(String agent) throws IOException, InterruptedException {
        return call(request("GET", agent + "/cluster/nodes"), NodesResponse.class);
    }

    /** Acquires the operation lease and returns its ID. */
    long acquireLease(String agent, LeaseRequest lease) throws IOException, InterruptedException {
        Request request = adminRequest("POST", agent + LEASE)
                .body(new BytesRequestContent("application/json", Json.mapper().writeValueAsBytes(lease)));
        return call(request, LeaseResponse.class).lease();
    }

    void renewLease(String agent, long lease) throws IOException, InterruptedException {
        call(leaseRequest("PUT", agent, lease), LeaseResponse.class);
    }

    void releaseLease(String agent, long lease) throws IOException, InterruptedException {
        call(leaseRequest("DELETE", agent, lease), LeaseResponse.class);
    }

    private Request leaseRequest(String method, String agent, long lease) {
        return adminRequest(method, agent + LEASE).headers(headers -> headers.put("X-Raftkv-Lease", lease));
    }

    private Request adminRequest(String method, String url) {
        return request(method, url)
                .headers(headers ->
                        token.get().ifPresent(secret -> headers.put(HttpHeader.AUTHORIZATION, "Bearer " + secret)));
    }

    private Request request(String method, String url) {
        return client.newRequest(url).method(method).timeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static <T> T call(Request request, Class<T> type) throws IOException, InterruptedException {
        ContentResponse response = send(request);
        JsonNode body = Json.mapper().readTree(response.getContent());
        if (response.getStatus() != 200) {
            throw new IOException(body.path("error").asText(request.getURI() + " returned " + response.getStatus()));
        }
        return Json.mapper().treeToValue(body, type);
    }

    private static ContentResponse send(Request request) throws IOException, InterruptedException {
        try {
            return request.send();
        } catch (ExecutionException e) {
            throw new IOException(request.getURI() + " does not respond: " + ErrorMessages.of(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new IOException(request.getURI() + " does not respond within " + TIMEOUT.toSeconds() + " s", e);
        }
    }
}
