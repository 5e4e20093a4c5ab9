package io.raftkv.node.cluster;

import io.raftkv.config.AgentConfig;
import java.util.function.BooleanSupplier;

/**
 * How this node calls another agent: by which scheme, and whether with the cluster token or its proof.
 *
 * @param recordsAreCurrent whether this node has caught up since its start
 */
public record PeerConnectionPolicy(AgentConfig config, BooleanSupplier recordsAreCurrent) {
    private static final String HTTP_PREFIX = "http://";

    /** Where to call a URL that an operator wrote. With {@code tls.plain: accepted} every member has TLS on the same port. */
    public String resolveConfiguredUrl(String url) {
        return config.tls().isMigrating() && !config.tls().sendsPlaintext() ? toHttps(url) : url;
    }

    /**
     * Where to call the URL in a member's record. A closed node may start from a snapshot of the time when its cluster was
     * open, and would send the token readably to members that no longer answer there.
     */
    public String resolveRecordedUrl(String url) {
        return config.isSecured() && !recordsAreCurrent.getAsBoolean() ? toHttps(url) : resolveConfiguredUrl(url);
    }

    /** Whether secrets go along to this URL. Nobody must overhear one that is not needed yet, and will soon protect the cluster. */
    public boolean sendsCredentialsTo(String url) {
        return !(url.startsWith(HTTP_PREFIX)
                && config.auth().anonymousAdmin()
                && config.tls().isMigrating());
    }

    private static String toHttps(String url) {
        return url.startsWith(HTTP_PREFIX) ? "https://" + url.substring(HTTP_PREFIX.length()) : url;
    }
}
