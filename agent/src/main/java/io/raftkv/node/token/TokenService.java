package io.raftkv.node.token;

import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.auth.Caller;
import java.util.concurrent.CompletableFuture;

/**
 * Manages the cluster's tokens. Changes must run on the leader; on other nodes they fail with
 * {@code NotLeaderException} and are forwarded. They need no operation lease, so that an operator can always revoke a
 * token.
 */
public interface TokenService {
    /** Lists the tokens from local state, without blocking. */
    TokensResponse list(boolean withHashes);

    /** Creates a token, or updates its grants. Idempotent; fails with CONFLICT if another token has the same name. */
    CompletableFuture<TokenChangeResponse> create(CreateTokenRequest request, Caller caller);

    /** Gives a token a new secret. Idempotent. Passing the current secret with no overlap ends a running overlap. */
    CompletableFuture<TokenChangeResponse> rotate(RotateTokenRequest request, Caller caller);

    CompletableFuture<TokenChangeResponse> revoke(String name);

    /** Revokes all JWTs issued so far with this {@code sub}. */
    CompletableFuture<TokenChangeResponse> deny(String subject);
}
