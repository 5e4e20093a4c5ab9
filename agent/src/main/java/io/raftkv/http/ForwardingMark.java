package io.raftkv.http;

import io.raftkv.config.Secret;
import io.raftkv.util.InvariantViolation;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.eclipse.jetty.http.HttpFields;

/**
 * Marks a request that one node forwarded to another, and proves that a member did it. Anybody can send the header,
 * and then the request is not forwarded again. But only somebody who has the cluster token can send a value that
 * proves it. The token cannot be computed from that value. Immutable.
 */
public final class ForwardingMark {
    static final String HEADER = "X-Raftkv-Forwarded";

    static final String UNVERIFIED = "1";
    private static final String ALGORITHM = "HmacSHA256";
    private static final String PURPOSE = "raftkv forwarded request, version 1";

    private final List<String> proofs;

    private ForwardingMark(List<String> proofs) {
        this.proofs = proofs;
    }

    /** @param clusterTokens shared by the members, the one in use first; without any, no mark proves anything */
    public static ForwardingMark of(List<Secret> clusterTokens) {
        return new ForwardingMark(
                clusterTokens.stream().map(ForwardingMark::proof).toList());
    }

    /** What this node sends with a request that it forwards. */
    String value() {
        return canVerify() ? proofs.get(0) : UNVERIFIED;
    }

    /** Whether these headers claim to be from a forwarded request. */
    static boolean isPresentIn(HttpFields headers) {
        return headers.contains(HEADER);
    }

    /** Whether the members share a secret that outsiders do not have. */
    boolean canVerify() {
        return !proofs.isEmpty();
    }

    /** Whether a member of this cluster forwarded the request, and so has already admitted it. */
    boolean isVerifiedIn(HttpFields headers) {
        String sent = headers.get(HEADER);
        // MessageDigest.isEqual takes the same time wherever the two differ.
        return sent != null
                && proofs.stream()
                        .anyMatch(proof -> MessageDigest.isEqual(
                                proof.getBytes(StandardCharsets.UTF_8), sent.getBytes(StandardCharsets.UTF_8)));
    }

    private static String proof(Secret clusterToken) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(clusterToken.value().getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return HexFormat.of().formatHex(mac.doFinal(PURPOSE.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new InvariantViolation("unavailable algorithm: " + ALGORITHM, e);
        }
    }
}
