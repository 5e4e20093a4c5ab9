package io.raftkv.ctl.base.client;

import io.raftkv.ctl.base.output.CtlException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An agent's base address. Its string form is the URL. */
public record Endpoint(boolean secure, String host, int port) {
    private static final int DEFAULT_PORT = 8080;
    private static final int PORT_MAX = 65_535;
    private static final Pattern PORT_ONLY = Pattern.compile(":?(\\d{1,5})/*");
    /** Accepts any host name that a resolver might know, including container names with underscores. */
    private static final Pattern SYNTAX =
            Pattern.compile("(?:(?i:http(s?))://)?(\\[[0-9A-Fa-f:.]+(?:%[\\w.-]+)?]|[\\w.-]+)(?::(\\d{1,5}))?/*");

    /**
     * Parses {@code http://host:port}, {@code https://host}, {@code host:port} or {@code host}, ignoring surrounding
     * whitespace and trailing slashes. A bare port refers to localhost, because a resolver would treat it as the
     * address 0.0.x.y.
     */
    public static Endpoint parse(String text) {
        Matcher portOnly = PORT_ONLY.matcher(text.strip());
        if (portOnly.matches() && Integer.parseInt(portOnly.group(1)) <= PORT_MAX) {
            return new Endpoint(false, "localhost", Integer.parseInt(portOnly.group(1)));
        }
        Matcher parts = SYNTAX.matcher(text.strip());
        if (parts.matches()) {
            int port = parts.group(3) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(3));
            if (port <= PORT_MAX) {
                return new Endpoint("s".equalsIgnoreCase(parts.group(1)), parts.group(2), port);
            }
        }
        throw CtlException.usage(
                "'" + text + "' is not an endpoint", "use http://HOST:PORT, https://HOST:PORT or HOST:PORT");
    }

    /** Returns {@code host:port} for the {@code Host} header. */
    public String authority() {
        return host + ":" + port;
    }

    /** Returns the host without the brackets of an IPv6 literal. */
    String socketHost() {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    @Override
    public String toString() {
        return (secure ? "https://" : "http://") + authority();
    }
}
