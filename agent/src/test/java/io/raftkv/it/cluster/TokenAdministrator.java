package io.raftkv.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.TokenSecretFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Changes a cluster's tokens, preferably through a follower, and waits until all running nodes have the change. */
public final class TokenAdministrator {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final TestCluster cluster;
    private final String adminToken;

    public TokenAdministrator(TestCluster cluster, String adminToken) {
        this.cluster = cluster;
        this.adminToken = adminToken;
    }

    /** @param request method and target; {@code body} is {@code null} for none */
    public static TestResponse send(TestNode node, String token, String request, String body) throws IOException {
        String[] words = request.split(" ");
        byte[] bytes = body == null ? null : body.getBytes(StandardCharsets.UTF_8);
        return Http.send(words[0], node.url(words[1]), bytes, "Authorization", "Bearer " + token);
    }

    /** @return its secret */
    public String create(String name, Grant grant) {
        return create(name, grant, null);
    }

    /** @return its secret */
    public String create(String name, Grant grant, Long expiresMillis) {
        String secret = TokenSecretFormat.random();
        change(
                "POST /admin/tokens",
                new CreateTokenRequest(name, TokenSecretFormat.hash(secret), List.of(grant), expiresMillis));
        return secret;
    }

    /** @return its new secret */
    public String rotate(String name, long overlapMillis) {
        String secret = TokenSecretFormat.random();
        change("PUT /admin/tokens", new RotateTokenRequest(name, TokenSecretFormat.hash(secret), overlapMillis, null));
        return secret;
    }

    /** @param body {@code null} for none */
    public void change(String request, Object body) {
        long revision = Await.until(request, SOON, () -> {
            TestNode asked = cluster.alive().size() > 1 ? cluster.awaitFollower() : cluster.awaitLeader();
            TestResponse response = send(
                    asked,
                    adminToken,
                    request,
                    body == null ? null : Json.mapper().writeValueAsString(body));
            assertThat(response.status()).as(response.text()).isIn(200, 503, 504);
            return response.status() == 200 ? (Long) revisionIn(response) : null;
        });
        for (TestNode node : cluster.alive()) {
            Await.that(
                    node.id() + " has applied it",
                    SOON,
                    () -> revisionIn(send(node, adminToken, "GET /admin/tokens", null)) >= revision);
        }
    }

    private static long revisionIn(TestResponse response) {
        return response.json().path("revision").asLong();
    }
}
