package io.raftkv.node.member;

import io.raftkv.api.TokenApi.CreateRequest;
import io.raftkv.api.TokenApi.RotateRequest;
import io.raftkv.api.TokenApi.TokenChange;
import io.raftkv.api.TokenApi.TokensResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The tokens of the cluster. Changes must run on the leader; on other nodes they fail with {@code NotLeaderException} and are
 * forwarded. They need no lease: nothing may keep an operator from revoking a token.
 */
public interface TokenService {
    /** From local knowledge; never waits. */
    TokensResponse list(boolean withHashes);

    /** Repeating it is harmless. Fails with CONFLICT if the name is taken by another token. */
    CompletableFuture<TokenChange> create(CreateRequest request, String caller);

    /** Gives a token a new secret. Repeating it is harmless. */
    CompletableFuture<TokenChange> rotate(RotateRequest request);

    CompletableFuture<TokenChange> revoke(String name);

    /** Revokes all JWTs with this {@code sub} that were issued until now. */
    CompletableFuture<TokenChange> deny(String subject);
}
