package io.raftkv.http;

import io.raftkv.config.Secret;
import io.raftkv.util.InvariantViolation;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.eclipse.jetty.http.HttpFields;

/**
 * Marks a request as forwarded and authenticates the forwarding member. Any client can send the header, which prevents
 * further forwarding, but a verifiable value requires the cluster token. The token cannot be derived from that value.
 * Immutable.
 */
public final class ForwardingAuthenticator {
    public static final String HEADER = "X-Raftkv-Forwarded";

    public static final String IDENTITY_HEADER = "X-Raftkv-Identity";
    public static final String UNVERIFIED = "1";
    private static final String ALGORITHM = "HmacSHA256";
    private static final String PURPOSE = "raftkv forwarded request, version 1";

    private static final String IDENTITY_PURPOSE = "raftkv forwarded identity, version 1: ";

    private final List<Secret> clusterTokens;
    private final List<String> proofs;

    private ForwardingAuthenticator(List<Secret> clusterTokens) {
        this.clusterTokens = List.copyOf(clusterTokens);
        this.proofs = clusterTokens.stream().map(token -> mac(token, PURPOSE)).toList();
    }

    /** @param clusterTokens the members' shared tokens, the active one first; if empty, no mark can be verified */
    public static ForwardingAuthenticator of(List<Secret> clusterTokens) {
        return new ForwardingAuthenticator(clusterTokens);
    }

    /** Returns the header value for requests that this node forwards. */
    public String value() {
        return canVerify() ? proofs.get(0) : UNVERIFIED;
    }

    /** Returns whether the headers claim that the request was forwarded. The claim alone must grant nothing. */
    public static boolean isPresentIn(HttpFields headers) {
        return headers.contains(HEADER);
    }

    /** Returns whether the members share a cluster token. */
    public boolean canVerify() {
        return !proofs.isEmpty();
    }

    /** Returns whether a member of this cluster forwarded the request, and has therefore already admitted it. */
    public boolean isVerifiedIn(HttpFields headers) {
        String sent = headers.get(HEADER);
        // MessageDigest.isEqual compares in constant time.
        return sent != null
                && proofs.stream()
                        .anyMatch(proof -> MessageDigest.isEqual(
                                proof.getBytes(StandardCharsets.UTF_8), sent.getBytes(StandardCharsets.UTF_8)));
    }

    /** Signs the name in a client's certificate. The result is a credential, so it must be sent only over TLS. */
    public Optional<String> signIdentity(String name) {
        return clusterTokens.stream().findFirst().map(token -> signedIdentity(token, name));
    }

    /** Returns the certificate name that a member has signed, if there is one. */
    public Optional<String> verifiedIdentity(HttpFields headers) {
        String sent = headers.get(IDENTITY_HEADER);
        if (sent == null) {
            return Optional.empty();
        }
        String name = sent.substring(sent.indexOf(' ') + 1);
        return clusterTokens.stream()
                .filter(token -> MessageDigest.isEqual(
                        signedIdentity(token, name).getBytes(StandardCharsets.UTF_8),
                        sent.getBytes(StandardCharsets.UTF_8)))
                .findFirst()
                .map(token -> name);
    }

    private static String signedIdentity(Secret clusterToken, String name) {
        return mac(clusterToken, IDENTITY_PURPOSE + name) + " " + name;
    }

    private static String mac(Secret clusterToken, String text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(clusterToken.value().getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return HexFormat.of().formatHex(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new InvariantViolation("unavailable algorithm: " + ALGORITHM, e);
        }
    }

    /** Returns the ID of the node that forwarded a request, or {@code null} if it is unknown or cannot be trusted. */
    public String forwardingNode(HttpFields headers) {
        return ForwardedBy.of(headers, this).node();
    }

    /** Returns the address of a forwarded request's client, or {@code null} like {@link #forwardingNode}. */
    public String clientAddress(HttpFields headers) {
        return ForwardedBy.of(headers, this).address();
    }
}
