package io.raftkv.http.access;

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
 * Rejects cross-site and DNS rebinding requests from web pages. Only a request with a token is exempt, because a page
 * cannot send a token that it does not have. A browser does add a client certificate by itself. Non-browser clients are unaffected.
 *
 * <p>A browser sends a CORS preflight before a cross-origin {@code PUT}, {@code DELETE} or JSON request, and the
 * preflight gets a 405. That leaves form-style {@code POST} requests, and pages whose host name is pointed at the
 * agent's address (DNS rebinding).
 */
public final class OriginCheck {
    private static final String AUTO = "auto";
    private static final Pattern PORT = Pattern.compile(":\\d*$");
    /** Matches hosts that an attacker cannot register: IP addresses and names without a dot. */
    private static final Pattern LOCAL_NAME = Pattern.compile("[^.]*|[0-9.]+|\\[.*]");

    /** Chromium-based browsers also identify as AppleWebKit, but have stayed at version 537 since the fork. */
    private static final Pattern WEBKIT = Pattern.compile("AppleWebKit/(?!537\\.)");

    private final List<String> allowedHosts;
    private final Supplier<Stream<String>> memberUrls;

    /**
     * @param allowedHosts {@code server.names} in lowercase, or empty to accept any host
     * @param memberUrls supplies the URLs of this cluster's nodes
     */
    public OriginCheck(List<String> allowedHosts, Supplier<Stream<String>> memberUrls) {
        this.allowedHosts = List.copyOf(allowedHosts);
        this.memberUrls = memberUrls;
    }

    /** @throws ApiException FORBIDDEN */
    void check(String method, HttpFields headers) {
        checkSite(method, headers);
        checkHost(headers);
    }

    /** Rejects a cross-site request. TLS prevents DNS rebinding, so this is enough for a client certificate. */
    void checkSite(String method, HttpFields headers) {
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
    }

    private void checkHost(HttpFields headers) {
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

    /**
     * Matches only JSON types that trigger a preflight. Browsers send {@code text/plain; application/json} without one.
     */
    private static boolean isJson(HttpFields headers) {
        String type = headers.get(HttpHeader.CONTENT_TYPE);
        return type != null && type.split(";", 2)[0].strip().equalsIgnoreCase("application/json");
    }

    /**
     * Returns whether the browser may have skipped the preflight. In {@code no-cors} mode, WebKit sends a blob of any
     * type without one. Browsers report the mode only to loopback and over HTTPS. Elsewhere, this falls back to the
     * user agent, which a page cannot change in that mode.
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
