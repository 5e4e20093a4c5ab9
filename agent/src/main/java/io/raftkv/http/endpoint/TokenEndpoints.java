package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.auth.Caller;
import io.raftkv.auth.CallerKind;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.token.TokenService;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Serves {@code /admin/tokens} and {@code /whoami}. */
public final class TokenEndpoints {
    /** A token that has been unused for this long may expire without a warning. */
    private static final Duration RECENT_USE_WINDOW = Duration.ofDays(30);

    private final TokenService tokens;

    public TokenEndpoints(TokenService tokens) {
        this.tokens = tokens;
    }

    void whoAmI(Exchange exchange) {
        Caller caller = exchange.caller();
        CallerKind credentialKind = caller.kind() == CallerKind.TOLERATED ? CallerKind.NONE : caller.kind();
        String kind = credentialKind.name().toLowerCase(Locale.ROOT);
        exchange.respondJson(
                200,
                new WhoAmIResponse(caller.name(), kind, caller.grants(), caller.expiresMillis(), caller.superseded()));
    }

    void list(Exchange exchange) {
        exchange.respondJson(200, tokens.list(exchange.parameters().flag("hashes")));
    }

    void create(Exchange exchange) {
        CreateTokenRequest request = exchange.json(CreateTokenRequest.class);
        requireAccessControl(exchange);
        change(exchange, () -> tokens.create(request, exchange.caller()));
    }

    void rotate(Exchange exchange) {
        RotateTokenRequest request = exchange.json(RotateTokenRequest.class);
        requireAccessControl(exchange);
        change(exchange, () -> tokens.rotate(request, exchange.caller()));
    }

    void revoke(Exchange exchange) {
        String name = exchange.parameters()
                .text("name")
                .orElseThrow(() -> QueryParameters.badRequest("query parameter 'name' is missing"));
        boolean jwt = exchange.parameters().flag("jwt");
        if (jwt) {
            requireAccessControl(exchange);
        }
        change(exchange, () -> jwt ? tokens.deny(name) : tokens.revoke(name));
    }

    /**
     * Requires authentication to be enabled. Otherwise, any client could create a token in an unsecured cluster and
     * keep it after the cluster is secured. Revoking a token is exempt: it leaves nothing behind.
     */
    private static void requireAccessControl(Exchange exchange) {
        if (exchange.caller().kind() == CallerKind.NONE) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "authentication is disabled, so all requests are allowed and tokens have no effect."
                            + " Remedy: enable authentication first (raftkvctl runbook show tokens)");
        }
    }

    private static void change(Exchange exchange, Supplier<CompletableFuture<TokenChangeResponse>> change) {
        if (exchange.caller().kind() == CallerKind.TOLERATED) {
            throw new ApiException(
                    ErrorCode.UNAUTHENTICATED,
                    "changing tokens needs an administrator's credentials, even when auth.anonymous is"
                            + " admin. Remedy: raftkvctl login --host NODE");
        }
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(change.get(), changed -> exchange.respondJson(200, changed));
        }
    }

    /**
     * Returns the earliest expiry of the tokens that this node's clients use, in Unix seconds, or 0 if there is none.
     */
    public long earliestExpirySeconds() {
        long usedSince = System.currentTimeMillis() - RECENT_USE_WINDOW.toMillis();
        return tokens.list(false).tokens().stream()
                        .filter(token -> token.expiresMs() != null
                                && token.lastUsedMs() != null
                                && token.lastUsedMs() > usedSince)
                        .mapToLong(StoredToken::expiresMs)
                        .min()
                        .orElse(0)
                / 1000;
    }
}
