package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/**
 * Keeps a web page from using an agent that its visitor's browser can reach. For requests that need no token: a page cannot
 * send one that it does not have. Programs notice nothing of this.
 *
 * <p>A browser asks before it lets a foreign page send {@code PUT}, {@code DELETE} or JSON, and that question is answered with
 * 405. What is left is a {@code POST} as a form can send it, and a page whose name its owner points at the agent's address
 * (DNS rebinding).
 */
public final class OriginCheck {
    private static final String AUTO = "auto";
    private static final Pattern PORT = Pattern.compile(":\\d*$");
    /** None of them can be registered by a stranger: IP addresses, and names without a dot. */
    private static final Pattern LOCAL_NAME = Pattern.compile("[^.]*|[0-9.]+|\\[.*]");

    /** Chrome and its relatives call themselves AppleWebKit too, and have kept the version 537 ever since they parted. */
    private static final Pattern WEBKIT = Pattern.compile("AppleWebKit/(?!537\\.)");

    private final List<String> allowedHosts;
    private final Supplier<Stream<String>> memberUrls;

    /**
     * @param allowedHosts {@code server.names}, in small letters; empty to take any
     * @param memberUrls of the nodes of this cluster
     */
    public OriginCheck(List<String> allowedHosts, Supplier<Stream<String>> memberUrls) {
        this.allowedHosts = List.copyOf(allowedHosts);
        this.memberUrls = memberUrls;
    }

    /** @throws ApiException FORBIDDEN */
    void check(String method, HttpFields headers) {
        if (method.equals("POST") && isCrossOrigin(headers) && !isJson(headers)) {
            throw new ApiException(
                    ErrorCode.FORBIDDEN,
                    "cross-site request rejected. If the web page is yours, send Content-Type: application/json");
        }
        if (method.equals("POST") && isCrossOrigin(headers) && mayHaveSkippedPreflight(headers)) {
            throw new ApiException(
                    ErrorCode.FORBIDDEN,
                    "cross-site request rejected. If the web page is yours and is behind a proxy,"
                            + " configure the proxy to forward the Host header; in nginx: proxy_set_header Host"
                            + " $http_host");
        }
        String host = allowedHosts.isEmpty() ? null : headers.get(HttpHeader.HOST);
        if (host != null && !isAllowedHost(hostOf(host))) {
            throw new ApiException(
                    ErrorCode.FORBIDDEN,
                    "the name in the request's Host header is not allowed. If it is a valid name for"
                            + " this node, add it to server.names");
        }
    }

    private static boolean isCrossOrigin(HttpFields headers) {
        String origin = headers.get(HttpHeader.ORIGIN);
        return origin != null && !authorityOf(origin).equalsIgnoreCase(headers.get(HttpHeader.HOST));
    }

    /** Only what a browser would have asked about: it lets {@code text/plain; application/json} through. */
    private static boolean isJson(HttpFields headers) {
        String type = headers.get(HttpHeader.CONTENT_TYPE);
        return type != null && type.split(";", 2)[0].strip().equalsIgnoreCase("application/json");
    }

    /**
     * In the mode {@code no-cors}, WebKit sends a blob with any type without asking. Browsers tell the mode only to loopback and
     * over https; elsewhere, only the name of the browser is left, which no page can change in that mode.
     */
    private static boolean mayHaveSkippedPreflight(HttpFields headers) {
        String mode = headers.get("Sec-Fetch-Mode");
        String userAgent = headers.get(HttpHeader.USER_AGENT);
        return mode != null
                ? mode.equals("no-cors")
                : userAgent != null && WEBKIT.matcher(userAgent).find();
    }

    private boolean isAllowedHost(String host) {
        if (allowedHosts.contains(host)) {
            return true;
        }
        return allowedHosts.contains(AUTO)
                && (LOCAL_NAME.matcher(host).matches()
                        || memberUrls
                                .get()
                                .anyMatch(url -> hostOf(authorityOf(url)).equals(host)));
    }

    private static String authorityOf(String url) {
        return url.substring(url.indexOf("://") < 0 ? 0 : url.indexOf("://") + "://".length());
    }

    private static String hostOf(String authority) {
        return PORT.matcher(authority).replaceFirst("").toLowerCase(Locale.ROOT);
    }
}
