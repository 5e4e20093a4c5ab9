package io.raftkv.api;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import java.util.regex.Pattern;

/** What {@code /admin/tokens} and {@code /whoami} take and answer. No secret is among it, only hashes. */
public final class TokenApi {
    /** The version of the format {@code access} in which tokens are stored. Version 1 has none. */
    public static final int FORMAT_VERSION = 2;

    public static final String FORMAT = "access";
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
    public static final int TOKENS_MAX = 10_000;
    public static final int GRANTS_MAX = 16;
    public static final int PREFIX_BYTES_MAX = 256;

    /** In a restored data directory: a {@link TokensResponse}, which takes the place of the tokens of the backup. */
    public static final String CARRIED_FILE = "tokens.json";

    private TokenApi() {}

    /**
     * One right of a token.
     *
     * @param prefix of the keys that it holds for, empty for all; only {@code read} and {@code write} can have one
     */
    public record Grant(Role role, String prefix) {
        public Grant {
            prefix = prefix == null ? "" : prefix;
        }

        public static Grant of(Role role) {
            return new Grant(role, "");
        }

        /** For people: {@code write billing/}. */
        public String words() {
            return prefix.isEmpty() ? role.label() : role.label() + " " + prefix;
        }
    }

    /**
     * A token as the cluster stores it, under {@code token/<name>} of the system space.
     *
     * @param cluster id of the only cluster in which it counts: a copy under another id takes no token of the original
     * @param expiresMs {@code null} for never
     * @param secrets the newest one, and before it the one that it replaces; left out of answers unless asked for
     * @param lastUsedMs only in answers: by the minute, on the node that answers, since its start
     */
    public record Token(
            String name,
            String cluster,
            List<Grant> grants,
            long createdMs,
            String createdBy,
            Long expiresMs,
            List<SecretHash> secrets,
            Long lastUsedMs) {
        public Token in(String otherCluster) {
            return new Token(name, otherCluster, grants, createdMs, createdBy, expiresMs, secrets, null);
        }

        public Token renewed(List<SecretHash> newSecrets, Long newExpiresMs) {
            return new Token(name, cluster, grants, createdMs, createdBy, newExpiresMs, newSecrets, null);
        }

        public Token shown(boolean withHashes, Long usedMs) {
            return new Token(
                    name, cluster, grants, createdMs, createdBy, expiresMs, withHashes ? secrets : null, usedMs);
        }
    }

    /** @param untilMs {@code null} unless a newer secret replaces it */
    public record SecretHash(String sha256, long sinceMs, Long untilMs) {}

    /** JWTs with this {@code sub} are refused unless they were issued later; under {@code denied/<name>}. */
    public record Denial(String name, long beforeMs) {}

    /**
     * {@code GET /admin/tokens}: what the node that answers has applied.
     *
     * @param revision of its state: a change is in force on a node that has reached the revision of the change
     * @param sinceMs when it began to notice which tokens are used
     */
    public record TokensResponse(
            String nodeId, String clusterId, long revision, long sinceMs, List<Token> tokens, List<Denial> denied) {}

    /** {@code POST /admin/tokens}. */
    public record CreateRequest(String name, String sha256, List<Grant> grants, Long expiresMs) {}

    /**
     * {@code PUT /admin/tokens}.
     *
     * @param overlapMs for how long the secret before stays valid
     * @param expiresMs of the token from now on, {@code null} for never
     */
    public record RotateRequest(String name, String sha256, Long overlapMs, Long expiresMs) {}

    /** The answer to every change of a token. @param revision see {@link TokensResponse} */
    public record TokenChange(String name, long revision) {}

    /**
     * {@code GET /whoami}.
     *
     * @param kind {@code token}, {@code jwt}, or {@code none} while access control is off
     * @param expiresMs {@code null} for never
     * @param superseded whether its secret is the older one of two, and is about to end
     */
    public record WhoAmI(String name, String kind, List<Grant> grants, Long expiresMs, boolean superseded) {
        /** Whether access control is off. */
        @JsonIgnore
        public boolean isAnybody() {
            return kind.equals("none");
        }

        @JsonIgnore
        public boolean isAdministrator() {
            return grants.contains(Grant.of(Role.ADMIN));
        }
    }
}
