package io.raftkv.api.access;

import io.raftkv.api.Role;
import java.util.List;

/**
 * A token as stored under {@code token/<name>} in the system keyspace.
 *
 * @param cluster the ID of the only cluster in which the token is valid, so that a clone with a different ID rejects
 *     the original's tokens
 * @param expiresMs {@code null} if the token never expires
 * @param secrets the newest secret's hash and the hash that it replaces; omitted from responses unless requested
 * @param lastUsedMs in responses only, the last use on the responding node since it started, to the minute
 */
public record StoredToken(
        String name,
        String cluster,
        List<Grant> grants,
        long createdMs,
        String createdBy,
        Long expiresMs,
        List<SecretHash> secrets,
        Long lastUsedMs) {
    public StoredToken withCluster(String otherCluster) {
        return new StoredToken(name, otherCluster, grants, createdMs, createdBy, expiresMs, secrets, null);
    }

    public StoredToken withSecrets(List<SecretHash> newSecrets, Long newExpiresMs) {
        return new StoredToken(name, cluster, grants, createdMs, createdBy, newExpiresMs, newSecrets, null);
    }

    public StoredToken withGrants(List<Grant> newGrants) {
        return new StoredToken(name, cluster, newGrants, createdMs, createdBy, expiresMs, secrets, null);
    }

    public StoredToken forResponse(boolean withHashes, Long usedMs) {
        return new StoredToken(
                name, cluster, grants, createdMs, createdBy, expiresMs, withHashes ? secrets : null, usedMs);
    }

    public boolean hasExpired(long nowMillis) {
        return expiresMs != null && nowMillis >= expiresMs;
    }

    public boolean grantsAdmin() {
        return grants.contains(Grant.of(Role.ADMIN));
    }

    /** Returns whether a client certificate identifies this token. The result is false if the hashes were omitted. */
    public boolean usesCertificate() {
        return secrets != null && secrets.get(0).sha256().equals(TokenSecretFormat.certificateHash(name));
    }
}
