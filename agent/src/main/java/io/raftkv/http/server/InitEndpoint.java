package io.raftkv.http.server;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.cluster.InitStatus;
import io.raftkv.auth.AuthException;
import io.raftkv.auth.Authenticator;
import io.raftkv.node.bootstrap.InitService;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/**
 * Serves {@code /cluster/init} on a waiting node. Such a node has no stored tokens, so a secured node requires a JWT.
 */
public record InitEndpoint(InitService service, Authenticator authenticator) {
    /** Returns the response, which fails with an {@link ApiException} if the request is rejected. */
    CompletableFuture<InitStatus> handle(String method, String query, HttpFields headers) {
        if (method.equals("GET")) {
            return CompletableFuture.completedFuture(service.status());
        }
        if (!method.equals("POST")) {
            return reject(ErrorCode.METHOD_NOT_ALLOWED, "use GET or POST");
        }
        if (headers.contains(HttpHeader.ORIGIN)) {
            return reject(ErrorCode.FORBIDDEN, "a web page cannot initialize a cluster");
        }
        if (!isAdmin(headers.get(HttpHeader.AUTHORIZATION))) {
            return reject(ErrorCode.UNAUTHENTICATED, "initialization requires an admin JWT");
        }
        if (!query.isEmpty() && !query.equals(InitStatus.RESTORED_QUERY)) {
            return reject(ErrorCode.BAD_REQUEST, "the only valid query is " + InitStatus.RESTORED_QUERY);
        }
        return service.initialize(!query.isEmpty());
    }

    private boolean isAdmin(String authorization) {
        try {
            return authenticator.authenticate(authorization).hasRole(Role.ADMIN);
        } catch (AuthException invalid) {
            return false;
        }
    }

    private static CompletableFuture<InitStatus> reject(ErrorCode code, String message) {
        return CompletableFuture.failedFuture(new ApiException(code, message));
    }
}
