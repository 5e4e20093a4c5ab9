package io.raftkv.http;

import java.util.List;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** The conventions in which requests below {@code /v1/} differ from native requests before they reach an endpoint. */
public final class ConsulProtocol {
    public static final String KEY_ROUTE = "/v1/kv/{key}";

    private static final String TOKEN = "token";
    private static final Pattern BLOCKING_INDEX = Pattern.compile("(^|&)index=0*[1-9]");

    private ConsulProtocol() {}

    public static boolean handles(String path) {
        return path.startsWith("/v1/");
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
