package io.raftkv.api.kv;

import java.util.OptionalLong;
import java.util.UUID;

/**
 * Converts between session IDs and the UUIDs that Consul clients use. A UUID's first half comes from the cluster ID, so
 * a session of another cluster never matches.
 */
public final class SessionUuid {
    private SessionUuid() {}

    public static String format(String clusterId, long id) {
        return new UUID(clusterBits(clusterId), id).toString();
    }

    /** Returns the session ID, or empty if the text cannot name a session of this cluster. */
    public static OptionalLong parse(String clusterId, String text) {
        try {
            UUID uuid = UUID.fromString(text);
            return uuid.getMostSignificantBits() == clusterBits(clusterId) && uuid.getLeastSignificantBits() > 0
                    ? OptionalLong.of(uuid.getLeastSignificantBits())
                    : OptionalLong.empty();
        } catch (IllegalArgumentException notUuid) {
            return OptionalLong.empty();
        }
    }

    private static long clusterBits(String clusterId) {
        return UUID.fromString(clusterId).getMostSignificantBits();
    }
}
