package io.raftkv.http.consul;

import io.raftkv.api.kv.SessionUuid;
import io.raftkv.command.TransactionStep;
import java.util.function.Supplier;

/**
 * Applies {@link SessionUuid} with this cluster's ID.
 *
 * @param clusterTag supplies the cluster ID followed by the epoch
 */
record SessionUuids(Supplier<String> clusterTag) {
    private static final int UUID_LENGTH = 36;

    String format(long id) {
        return SessionUuid.format(clusterId(), id);
    }

    /** Returns the session ID, or {@link TransactionStep#NO_SESSION} if the text names no session of this cluster. */
    long parse(String text) {
        return SessionUuid.parse(clusterId(), text).orElse(TransactionStep.NO_SESSION);
    }

    private String clusterId() {
        return clusterTag.get().substring(0, UUID_LENGTH);
    }
}
