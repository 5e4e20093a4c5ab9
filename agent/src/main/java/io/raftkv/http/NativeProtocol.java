package io.raftkv.http;

import io.raftkv.api.ErrorCode;
import io.raftkv.http.codec.ProtocolError;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.codec.RawRequestTarget;
import io.raftkv.http.codec.RoutePaths;
import java.util.Optional;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** The conventions of RaftKV's own API. */
enum NativeProtocol implements ApiProtocol {
    INSTANCE;

    @Override
    public String authorization(HttpFields headers, String query) {
        return headers.get(HttpHeader.AUTHORIZATION);
    }

    @Override
    public Optional<String> redirect(String method, RawRequestTarget target) {
        return Optional.empty();
    }

    @Override
    public QueryParameters parameters(String query, Route route) {
        return new QueryParameters(query, route.parameters());
    }

    @Override
    public boolean isData(Route route) {
        String template = route.template();
        return template.startsWith("/keys") || template.startsWith("/batch") || template.equals(RoutePaths.SESSIONS);
    }

    @Override
    public boolean isRenewal(Route route) {
        return route.template().equals(RoutePaths.SESSIONS) && route.method().equals("PUT");
    }

    @Override
    public boolean mayWait(Route route, String query) {
        return route.template().equals(RoutePaths.WATCH)
                || (query != null
                        && route.parameters().contains(QueryParameters.WAIT)
                        && QueryParameters.hasWait(query));
    }

    /** A request waits on the node that received it, so that it does not occupy one of the few connections to the leader. */
    @Override
    public String forwardedQuery(Exchange exchange) {
        String received = exchange.target().query();
        String query = received == null ? "" : QueryParameters.withoutWait(received);
        return query.isEmpty() ? "" : "?" + query;
    }

    @Override
    public boolean clientsFailOver() {
        return true;
    }

    @Override
    public Optional<ProtocolError> translate(int status, byte[] body, Exchange exchange) {
        return Optional.empty();
    }

    @Override
    public Optional<ProtocolError> translate(ErrorCode code, String message) {
        return Optional.empty();
    }
}
