package io.raftkv.http;

import java.util.List;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** The conventions in which requests below {@code /v1/} differ from native requests before they reach an endpoint. */
public final class ConsulProtocol {
    static final String INDEX = "index";

    private static final String TOKEN = "token";
    private static final Pattern BLOCKING_INDEX = Pattern.compile("(^|&)index=0*[1-9]");

    private ConsulProtocol() {}

    /** Also matches extra leading slashes, because the native 404 for such a path would look like a missing key. */
    public static boolean handles(String path) {
        return (path.startsWith("//") ? clean(path) : path).startsWith("/v1/");
    }

    /** Redirects a read whose path has consecutive slashes. Go clients would repeat a redirected write as a GET. */
    static void redirectToCleanPath(Exchange exchange) {
        if (!List.of("GET", "HEAD").contains(exchange.method())) {
            throw QueryParameters.badRequest("the path must not contain //, so a key must not begin with /");
        }
        RawRequestTarget target = exchange.target();
        String location = clean(target.path()) + (target.query() == null ? "" : "?" + target.query());
        exchange.respond(301, null, Exchange.EMPTY, new HttpField(HttpHeader.LOCATION, location));
    }

    private static String clean(String path) {
        return path.replaceAll("/+", "/");
    }

    static boolean mayBlock(String query) {
        return query != null && BLOCKING_INDEX.matcher(query).find();
    }

    /** Returns the request's token in the form of an {@code Authorization} header, or {@code null} if it has none. */
    static String authorization(HttpFields headers, String query) {
        String token = QueryParameters.lenient(query, List.of(TOKEN))
                .text(TOKEN)
                .filter(text -> !text.isEmpty())
                .orElseGet(() -> headers.get("X-Consul-Token"));
        return token == null || token.isBlank() ? headers.get(HttpHeader.AUTHORIZATION) : "Bearer " + token.strip();
    }
}
