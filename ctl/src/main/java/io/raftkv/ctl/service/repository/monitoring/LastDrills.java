package io.raftkv.ctl.service.repository.monitoring;

import io.raftkv.api.Json;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The most recent drills. They are stored outside the catalog, because a backup's entry is usually pruned long before
 * the next drill.
 *
 * @param clusters the drills by cluster ID
 */
public record LastDrills(Map<String, LastClusterDrills> clusters) {
    public static final LastDrills NONE = new LastDrills(Map.of());

    public LastDrills {
        clusters = clusters == null ? Map.of() : Map.copyOf(clusters);
    }

    /**
     * Returns the most recent drills.
     *
     * @param cluster a cluster ID, or empty for the most recent across all clusters
     */
    public LastClusterDrills of(Optional<String> cluster) {
        return cluster.map(id -> clusters.getOrDefault(id, LastClusterDrills.NONE))
                .orElseGet(() -> clusters.values().stream().reduce(LastClusterDrills.NONE, LastClusterDrills::with));
    }

    public LastDrills with(String cluster, RecordedDrill drill) {
        Map<String, LastClusterDrills> changed = new TreeMap<>(clusters);
        LastClusterDrills last =
                drill.outcome().good() ? new LastClusterDrills(drill, null) : new LastClusterDrills(null, drill);
        changed.merge(cluster, last, LastClusterDrills::with);
        return new LastDrills(changed);
    }

    public byte[] encode() {
        return Json.bytes(this);
    }

    /** Decodes the file. A corrupt file counts as empty, and the next drill rewrites it. */
    public static LastDrills decode(byte[] bytes) {
        try {
            return Json.mapper().readValue(bytes, LastDrills.class);
        } catch (IOException damaged) {
            return NONE;
        }
    }
}
