package io.raftkv.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Resolves a node's listen, advertised and join addresses from its settings. */
record AddressResolver(SettingsParser settings, HostInfo host, LoopbackPorts loopback, List<String> warnings) {
    static final Set<String> WILDCARDS = Set.of("", "0.0.0.0", "[::]");

    /**
     * Returns the address to bind. A name other than localhost that resolves to loopback is treated as all interfaces,
     * because Debian adds entries such as {@code 127.0.1.1 node4} to /etc/hosts, and other members cannot reach that
     * address.
     */
    ListenAddress listenAddress(ConfigKey<ListenAddress> key) {
        ListenAddress configured = settings.value(key);
        String name = configured.host();
        if (loopback.contains(key)) {
            return new ListenAddress(LoopbackPorts.LOOPBACK, configured.port());
        }
        if (WILDCARDS.contains(name)) {
            return new ListenAddress("", configured.port());
        }
        if (isLoopbackLiteral(name) || !host.isLoopback(name).orElse(false)) {
            return configured;
        }
        warnings.add(
                key.name() + ": " + name + " resolves to a loopback address on this machine (see /etc/hosts), which "
                        + "other nodes cannot reach: listening on all interfaces instead");
        return new ListenAddress("", configured.port());
    }

    /** Returns the {@code host:port} that identifies this node to other members. */
    String advertisedRaft() {
        Optional<ListenAddress> explicit = settings.optional(ConfigKeys.ADVERTISE_ADDR);
        ListenAddress address = explicit.orElseGet(() -> settings.value(ConfigKeys.RAFT_ADDR));
        if (explicit.isPresent() && (WILDCARDS.contains(address.host()) || address.port() == 0)) {
            settings.addProblem(ConfigKeys.ADVERTISE_ADDR, "must be a host and a port that other nodes can reach");
        }
        return hostOrDefault(address.host()) + ":" + address.port();
    }

    /** Returns the base URL at which nodes and clients reach this node. */
    String advertisedHttp(ListenAddress httpAddr, String scheme) {
        Optional<String> explicit = settings.optional(ConfigKeys.ADVERTISE_HTTP);
        if (explicit.isPresent()) {
            try {
                return JoinAddress.baseUrl(explicit.get(), scheme);
            } catch (IllegalArgumentException e) {
                settings.addProblem(
                        ConfigKeys.ADVERTISE_HTTP,
                        "'" + explicit.get() + "' is not a URL such as http://node1:8080"
                                + JoinAddress.underscoreHint(explicit.get()));
            }
        }
        String configured = loopback.contains(ConfigKeys.HTTP_ADDR)
                ? httpAddr.host()
                : settings.value(ConfigKeys.HTTP_ADDR).host();
        String name = WILDCARDS.contains(configured) ? hostOf(advertisedRaft()) : configured;
        String url = scheme + "://" + name.toLowerCase(Locale.ROOT) + ":" + httpAddr.port();
        if (name.contains("_") && settings.value(ConfigKeys.RAFT_ENABLED)) {
            warnings.add("server.advertise_http is not set, and other nodes cannot reach this node at " + url
                    + JoinAddress.underscoreHint(url));
        }
        return url;
    }

    /** Returns the base URLs of the members to send join requests to, excluding this node. */
    List<String> joinUrls(InitialMembers initialMembers, String self, String nodeId, String scheme) {
        return Stream.concat(baseUrls(ConfigKeys.JOIN_ADDR, scheme).stream(), initialMembers.urls().stream())
                .filter(url -> !isSelf(url, self, nodeId))
                .distinct()
                .toList();
    }

    InitialMembers initialMembers(String self, String nodeId, String scheme) {
        List<String> urls = baseUrls(ConfigKeys.INITIAL_MEMBERS, scheme);
        return new InitialMembers(
                urls, urls.stream().filter(url -> isSelf(url, self, nodeId)).findFirst());
    }

    private List<String> baseUrls(ConfigKey<String> key, String scheme) {
        Set<String> urls = new LinkedHashSet<>();
        for (String element : settings.elements(key)) {
            try {
                urls.add(JoinAddress.baseUrl(element, scheme));
            } catch (IllegalArgumentException e) {
                settings.addProblem(key, e.getMessage());
            }
        }
        return List.copyOf(urls);
    }

    private boolean isSelf(String url, String self, String nodeId) {
        List<String> ownNames = List.of(
                hostOf(authorityOf(self)),
                nodeId.toLowerCase(Locale.ROOT),
                host.name().toLowerCase(Locale.ROOT));
        return url.endsWith(self.substring(self.lastIndexOf(':'))) && ownNames.contains(hostOf(authorityOf(url)));
    }

    static String authorityOf(String url) {
        return url.substring(url.indexOf("://") + 3);
    }

    private String hostOrDefault(String configured) {
        return WILDCARDS.contains(configured) ? host.name() : configured;
    }

    static String hostOf(String authority) {
        return authority.substring(0, authority.lastIndexOf(':'));
    }

    static boolean isLoopbackLiteral(String name) {
        return name.equalsIgnoreCase("localhost") || name.startsWith("127.") || name.equals("[::1]");
    }

    /** Parses one {@code raft.join_addr} entry: a {@code /cluster/join} URL, a base URL or host:port. */
    static final class JoinAddress {
        private static final Pattern HOST_WITH_UNDERSCORE = Pattern.compile("^([A-Za-z]+://)?[^/]*_");
        private static final String JOIN_PATH = "/cluster/join";
        private static final int PORT_MAX = 65535;

        private JoinAddress() {}

        /**
         * Normalizes an entry.
         *
         * @param scheme the default scheme
         * @return the base URL, without a trailing slash
         * @throws IllegalArgumentException if the entry is invalid; the message lists the three forms
         */
        static String baseUrl(String text, String scheme) {
            String url = text.contains("://") ? text : scheme + "://" + text;
            try {
                URI uri = new URI(url);
                String path = uri.getPath() == null ? "" : uri.getPath().replaceFirst("/+$", "");
                String configured = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
                boolean webScheme = configured.equals("http") || configured.equals("https");
                boolean plainHost = uri.getHost() != null && uri.getUserInfo() == null && uri.getQuery() == null;
                boolean hasPort =
                        uri.getPort() > 0 && uri.getPort() <= PORT_MAX || uri.getPort() < 0 && text.contains("://");
                if (webScheme && plainHost && hasPort && (path.isEmpty() || path.equals(JOIN_PATH))) {
                    int port = uri.getPort() > 0 ? uri.getPort() : configured.equals("https") ? 443 : 80;
                    return configured + "://" + uri.getHost().toLowerCase(Locale.ROOT) + ":" + port;
                }
            } catch (URISyntaxException e) {
                throw new IllegalArgumentException(expected(text), e);
            }
            throw new IllegalArgumentException(expected(text));
        }

        private static String expected(String text) {
            return "'" + text
                    + "' is not an address such as http://node1:8080/cluster/join, http://node1:8080 or node1:8080"
                    + underscoreHint(text);
        }

        /**
         * Returns a hint if the host name contains an underscore. Container names often do, but {@link URI} and the
         * agent's HTTP client reject them (RFC 1123, section 2.1).
         */
        static String underscoreHint(String url) {
            return HOST_WITH_UNDERSCORE.matcher(url).find()
                    ? "; a host name in a URL cannot contain an underscore: use another name for that"
                            + " host, such as its Docker Compose service name"
                    : "";
        }
    }
}
