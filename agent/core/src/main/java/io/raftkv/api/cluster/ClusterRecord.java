package io.raftkv.api.cluster;

import io.raftkv.api.Json;
import java.util.Optional;

/**
 * A fact that administrators share through the cluster, such as a node's host. Stored as JSON under
 * {@code record/<name>} in the system key space.
 *
 * @param updatedMs the time of the last write, on the leader's clock
 * @param updatedBy the name of the credential that made the last write
 */
public record ClusterRecord<T>(T value, long updatedMs, String updatedBy) {

    /** Converts the value from JSON, or returns empty if it is not a valid instance of the type. */
    public <V> Optional<ClusterRecord<V>> as(Class<V> type) {
        try {
            return Optional.ofNullable(Json.mapper().convertValue(value, type))
                    .map(converted -> new ClusterRecord<>(converted, updatedMs, updatedBy));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }
}
