package io.raftkv.http.consul;

import io.raftkv.command.TransactionStep;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Converts session IDs to the UUIDs that Consul clients expect. The first half comes from the cluster ID, so a session
 * of another cluster never matches.
 *
 * @param clusterTag supplies the cluster ID followed by the epoch
 */
record SessionUuids(Supplier<String> clusterTag) {
    private static final int UUID_LENGTH = 36;

    String format(long id) {
        return new UUID(clusterBits(), id).toString();
    }

    /** Returns the session ID, or {@link TransactionStep#NO_SESSION} if the text names no session of this cluster. */
    long parse(String text) {
        try {
            UUID uuid = UUID.fromString(text);
            return uuid.getMostSignificantBits() == clusterBits() && uuid.getLeastSignificantBits() > 0
                    ? uuid.getLeastSignificantBits()
                    : TransactionStep.NO_SESSION;
        } catch (IllegalArgumentException notUuid) {
            return TransactionStep.NO_SESSION;
        }
    }

    private long clusterBits() {
        return UUID.fromString(clusterTag.get().substring(0, UUID_LENGTH)).getMostSignificantBits();
    }
}
