package io.raftkv.ctl.testing;

import com.sun.net.httpserver.HttpExchange;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokensResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Lists and rotates the tokens of a {@link FakeCluster}.  */
public final class FakeTokenStore {
    /** The leader's clock is behind the workstation's by this much. */
    private static final long CLOCK_OFFSET_MILLIS = 20_000;

    private final Map<String, StoredToken> tokens = new ConcurrentSkipListMap<>();
    private volatile boolean available = true;

    /** @param expiresMillis {@code null} if the token never expires */
    public void add(String name, long sinceMillis, Long expiresMillis) {
        List<SecretHash> secrets = List.of(new SecretHash(name, sinceMillis, null));
        tokens.put(
                name, new StoredToken(name, "c", List.of(Grant.of(Role.READ)), 0, "bob", expiresMillis, secrets, null));
    }

    public StoredToken get(String name) {
        return tokens.get(name);
    }

    /** Returns how much longer the token is valid, by the workstation's clock. */
    public Duration remaining(String name) {
        return Duration.ofMillis(tokens.get(name).expiresMs() - System.currentTimeMillis());
    }

    /** Makes every request for the tokens fail. */
    public void makeUnavailable() {
        available = false;
    }

    boolean serves(String path) {
        return available && path.equals("/admin/tokens");
    }

    Object respond(HttpExchange exchange, byte[] body) throws IOException {
        if (exchange.getRequestMethod().equals("GET")) {
            return new TokensResponse("node1", "c", 1, 0, List.copyOf(tokens.values()), List.of(), List.of());
        }
        RotateTokenRequest request = Json.mapper().readValue(body, RotateTokenRequest.class);
        SecretHash secret = new SecretHash(request.sha256(), System.currentTimeMillis() - CLOCK_OFFSET_MILLIS, null);
        tokens.put(request.name(), get(request.name()).withSecrets(List.of(secret), request.expiresMs()));
        return new TokenChangeResponse(request.name(), 1);
    }
}
