package io.raftkv.http;

import io.raftkv.api.ErrorCode;
import io.raftkv.http.codec.ProtocolError;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.codec.RawRequestTarget;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** The conventions of the Consul API, whose paths begin with {@code /v1/}. */
enum ConsulProtocol implements ApiProtocol {
    INSTANCE;

    private static final String INDEX = "index";

    private static final String TOKEN = "token";
    private static final Pattern BLOCKING_INDEX = Pattern.compile("(^|&)index=0*[1-9]");

    /** Also matches extra leading slashes, because the native 404 for such a path would look like a missing key. */
    static boolean handles(String path) {
        return (path.startsWith("//") ? clean(path) : path).startsWith("/v1/");
    }

    /** Redirects a read whose path has consecutive slashes. Go clients would repeat a redirected write as a GET. */
    @Override
    public Optional<String> redirect(String method, RawRequestTarget target) {
        if (!target.path().contains("//")) {
            return Optional.empty();
        }
        if (!List.of("GET", "HEAD").contains(method)) {
            throw QueryParameters.badRequest("the path must not contain //, so a key must not begin with /");
        }
        return Optional.of(clean(target.path()) + (target.query() == null ? "" : "?" + target.query()));
    }

    private static String clean(String path) {
        return path.replaceAll("/+", "/");
    }

    @Override
    public boolean isRenewal(Route route) {
        return route.template().startsWith("/v1/session/renew/");
    }

    @Override
    public boolean mayWait(Route route, String query) {
        return route.parameters().contains(INDEX)
                && query != null
                && BLOCKING_INDEX.matcher(query).find();
    }

    @Override
    public String authorization(HttpFields headers, String query) {
        String token = QueryParameters.lenient(query, List.of(TOKEN))
                .text(TOKEN)
                .filter(text -> !text.isEmpty())
                .orElseGet(() -> headers.get("X-Consul-Token"));
        return token == null || token.isBlank() ? headers.get(HttpHeader.AUTHORIZATION) : "Bearer " + token.strip();
    }

    @Override
    public QueryParameters parameters(String query, Route route) {
        return QueryParameters.lenient(query, route.parameters());
    }

    @Override
    public boolean isData(Route route) {
        return true;
    }

    /** Only known parameters are sent. A token from the query travels as a header, and only where that is safe. */
    @Override
    public String forwardedQuery(Exchange exchange) {
        return "?" + exchange.parameters().encode();
    }

    /** A Consul client knows only one address. It counts errors, and then gives up its lock. */
    @Override
    public boolean clientsFailOver() {
        return false;
    }

    @Override
    public Optional<ProtocolError> translate(int status, byte[] body, Exchange exchange) {
        return ConsulError.translate(status, body, exchange.authorization() != null)
                .map(error -> exchange.parameters() == null
                        ? error
                        : error.withAdviceFor(exchange.parameters(), exchange.isParked()));
    }

    @Override
    public Optional<ProtocolError> translate(ErrorCode code, String message) {
        return Optional.of(ConsulError.of(code, message, false));
    }
}
