package io.raftkv.http;

import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.auth.Caller;
import io.raftkv.auth.TokenLookup;
import io.raftkv.node.token.TokenService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** An in-memory token store. Every API request that changes a token succeeds, and revokes the token of that name. */
public final class FakeTokens implements TokenService, TokenLookup {
    private final Map<String, StoredToken> byHash = new ConcurrentHashMap<>();
    private final AtomicLong changes = new AtomicLong();

    /** Issues a token and returns its complete {@code Authorization} header line. */
    public String issue(Grant... grants) {
        return issue("app", grants);
    }

    public String issue(String name, Grant... grants) {
        String secret = TokenSecretFormat.random();
        String hash = TokenSecretFormat.hash(secret);
        byHash.put(
                hash,
                new StoredToken(
                        name, "c", List.of(grants), 0, "ann", null, List.of(new SecretHash(hash, 0, null)), null));
        return "Authorization: Bearer " + secret;
    }

    void setAllGrants(Grant... grants) {
        byHash.replaceAll((hash, token) -> token.withGrants(List.of(grants)));
        changes.incrementAndGet();
    }

    void revokeAll() {
        byHash.clear();
        changes.incrementAndGet();
    }

    @Override
    public Optional<StoredToken> find(String sha256) {
        return Optional.ofNullable(byHash.get(sha256));
    }

    @Override
    public long changeCount() {
        return changes.get();
    }

    @Override
    public TokensResponse list(boolean withHashes) {
        return new TokensResponse("node1", "c", 0, 0, List.of(), List.of());
    }

    @Override
    public CompletableFuture<TokenChangeResponse> create(CreateTokenRequest request, Caller caller) {
        return revoke(request.name());
    }

    @Override
    public CompletableFuture<TokenChangeResponse> rotate(RotateTokenRequest request, Caller caller) {
        return revoke(request.name());
    }

    @Override
    public CompletableFuture<TokenChangeResponse> revoke(String name) {
        if (byHash.values().removeIf(token -> token.name().equals(name))) {
            changes.incrementAndGet();
        }
        return CompletableFuture.completedFuture(new TokenChangeResponse(name, 1));
    }

    @Override
    public CompletableFuture<TokenChangeResponse> deny(String subject) {
        return revoke(subject);
    }
}
