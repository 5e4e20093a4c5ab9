package io.raftkv.node.cluster;

import io.raftkv.config.AgentConfig;
import java.util.function.BooleanSupplier;

/**
 * Decides which URL scheme to use when calling another agent, and whether to send the cluster token or its proof.
 *
 * @param recordsAreCurrent whether this node has caught up since startup
 */
public record PeerConnectionPolicy(AgentConfig config, BooleanSupplier recordsAreCurrent) {
    private static final String HTTP_PREFIX = "http://";

    /**
     * Resolves an operator-supplied URL. With {@code tls.plain: accepted}, every member serves TLS on the same port.
     */
    public String resolveConfiguredUrl(String url) {
        return config.tls().isMigrating() && !config.tls().sendsPlaintext() ? toHttps(url) : url;
    }

    /**
     * Resolves a URL from a member record. A secured node may start from a snapshot taken while the cluster was
     * unsecured, and must not send the token in plaintext to those outdated URLs.
     */
    public String resolveRecordedUrl(String url) {
        return config.isSecured() && !recordsAreCurrent.getAsBoolean() ? toHttps(url) : resolveConfiguredUrl(url);
    }

    /**
     * Returns whether to send credentials to this URL. A secret that is not required yet, but will soon protect the
     * cluster, must not be exposed in plaintext.
     */
    public boolean sendsCredentialsTo(String url) {
        return !(url.startsWith(HTTP_PREFIX)
                && config.auth().anonymousAdmin()
                && config.tls().isMigrating());
    }

    private static String toHttps(String url) {
        return url.startsWith(HTTP_PREFIX) ? "https://" + url.substring(HTTP_PREFIX.length()) : url;
    }
}
