package io.raftkv.api.access;

import java.util.List;

/**
 * A token as the cluster stores it, under {@code token/<name>} of the system space.
 *
 * @param cluster id of the only cluster in which it counts: a copy under another id takes no token of the original
 * @param expiresMs {@code null} for never
 * @param secrets the newest one, and before it the one that it replaces; left out of answers unless asked for
 * @param lastUsedMs only in answers: by the minute, on the node that answers, since its start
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

    public StoredToken forResponse(boolean withHashes, Long usedMs) {
        return new StoredToken(
                name, cluster, grants, createdMs, createdBy, expiresMs, withHashes ? secrets : null, usedMs);
    }
}
