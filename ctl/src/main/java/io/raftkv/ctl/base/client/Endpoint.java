package io.raftkv.ctl.base.client;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Base address of one agent. Prints as its URL. */
public record Endpoint(boolean secure, String host, int port) {
    private static final int DEFAULT_PORT = 8080;
    private static final int PORT_MAX = 65_535;
    private static final Pattern PORT_ONLY = Pattern.compile(":?(\\d{1,5})/*");
    /** A host is any name that a resolver may know: containers have names with an underscore. */
    private static final Pattern SYNTAX =
            Pattern.compile("(?:(?i:http(s?))://)?(\\[[0-9A-Fa-f:.]+(?:%[\\w.-]+)?]|[\\w.-]+)(?::(\\d{1,5}))?/*");

    /**
     * Accepts {@code http://host:port}, {@code https://host}, {@code host:port} and {@code host}, with blanks around it
     * and slashes at its end. A port alone is one of this machine: a resolver would take it for the address 0.0.x.y.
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
        throw new CtlException(
                ExitCode.USAGE,
                "'" + text + "' is not an endpoint",
                "use http://HOST:PORT, https://HOST:PORT or HOST:PORT");
    }

    /** For the {@code Host} header: {@code host:port}. */
    public String authority() {
        return host + ":" + port;
    }

    /** For a socket: without the brackets of an IPv6 literal. */
    String socketHost() {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    @Override
    public String toString() {
        return (secure ? "https://" : "http://") + authority();
    }
}
