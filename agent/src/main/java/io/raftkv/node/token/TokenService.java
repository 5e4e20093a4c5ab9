package io.raftkv.node.token;

import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokensResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The tokens of the cluster. Changes must run on the leader; on other nodes they fail with {@code NotLeaderException} and are
 * forwarded. They need no lease: nothing may keep an operator from revoking a token.
 */
public interface TokenService {
    /** From local knowledge; never waits. */
    TokensResponse list(boolean withHashes);

    /** Repeating it is harmless. Fails with CONFLICT if the name is taken by another token. */
    CompletableFuture<TokenChangeResponse> create(CreateTokenRequest request, String caller);

    /** Gives a token a new secret. Repeating it is harmless. */
    CompletableFuture<TokenChangeResponse> rotate(RotateTokenRequest request);

    CompletableFuture<TokenChangeResponse> revoke(String name);

    /** Revokes all JWTs with this {@code sub} that were issued until now. */
    CompletableFuture<TokenChangeResponse> deny(String subject);
}
