package io.raftkv.http;

import io.raftkv.api.ErrorCode;
import io.raftkv.http.codec.ProtocolError;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.codec.RawRequestTarget;
import io.raftkv.http.codec.RoutePaths;
import java.util.Optional;
import org.eclipse.jetty.http.HttpFields;

/** The conventions in which the agent's APIs differ before a request reaches its endpoint, and after it fails. */
public sealed interface ApiProtocol permits NativeProtocol, ConsulProtocol, EtcdProtocol {
    ApiProtocol NATIVE = NativeProtocol.INSTANCE;

    /** Returns the protocol of a request's path or a route's template. */
    static ApiProtocol of(String path) {
        if (RoutePaths.isEtcdRpc(path)) {
            return EtcdProtocol.INSTANCE;
        }
        return ConsulProtocol.handles(path) ? ConsulProtocol.INSTANCE : NATIVE;
    }

    /** Returns the request's credentials in the form of an {@code Authorization} header, or {@code null} if it has none. */
    String authorization(HttpFields headers, String query);

    /** Returns whether a client certificate can take the place of a token. */
    default boolean acceptsCertificates() {
        return false;
    }

    /** Returns whether this protocol's routes exist on the request's port. */
    default boolean isServedTo(Exchange exchange) {
        return true;
    }

    default BodySizeLimit bodyLimit(Exchange exchange, BodySizeLimit configured) {
        return configured;
    }

    /** Returns whether a request is queued when it reaches a limit, because its client would not retry a rejection. */
    default boolean waitsAtLimits() {
        return false;
    }

    /** Returns the length that a body announces in its first {@code received} bytes, or 0 if it announces none. */
    default long announcedBodyBytes(Exchange exchange, byte[] body, int received) {
        return 0;
    }

    /** Returns whether a route renews a session. */
    boolean isRenewal(Route route);

    /** Returns whether followers may forward a route's writes in batches: they change one key or session. */
    default boolean isBatchable(Route route) {
        return route.hasPathVariable() || route.template().equals(RoutePaths.SESSIONS);
    }

    /** Returns the trailers that end a successful response. */
    default Optional<HttpFields> trailers(Exchange exchange) {
        return Optional.empty();
    }

    /** Returns the location to which a request is redirected instead of being routed. */
    Optional<String> redirect(String method, RawRequestTarget target);

    QueryParameters parameters(String query, Route route);

    /** Returns whether a route serves client data rather than cluster administration. */
    boolean isData(Route route);

    /** Returns whether a request with this query may block for a change for as long as the client wants. */
    boolean mayWait(Route route, String query);

    /** Returns the query with which a request is forwarded to the leader, with its question mark, or an empty string. */
    String forwardedQuery(Exchange exchange);

    /** Returns whether clients try another node. Otherwise, a drained node keeps serving, and reads wait for an election. */
    boolean clientsFailOver();

    /** Translates an error response from this node or the leader, or returns empty to send it unchanged. */
    Optional<ProtocolError> translate(int status, byte[] body, Exchange exchange);

    /** Translates an error that occurs before a request is dispatched, or returns empty to send it in native form. */
    Optional<ProtocolError> translate(ErrorCode code, String message);
}
