package io.raftkv.ctl.service.repository;

import io.raftkv.api.Json;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The last test restores. They are remembered beside the catalogue, which forgets a backup when it is pruned,
 * mostly long before the next drill.
 *
 * @param clusters by id
 */
public record LastDrills(Map<String, LastClusterDrills> clusters) {
    static final LastDrills NONE = new LastDrills(Map.of());

    public LastDrills {
        clusters = clusters == null ? Map.of() : Map.copyOf(clusters);
    }

    /** @param cluster id of the only one that counts; empty for the last ones of all */
    public LastClusterDrills of(Optional<String> cluster) {
        return cluster.map(id -> clusters.getOrDefault(id, LastClusterDrills.NONE))
                .orElseGet(() -> clusters.values().stream().reduce(LastClusterDrills.NONE, LastClusterDrills::with));
    }

    LastDrills with(String cluster, RecordedDrill drill) {
        Map<String, LastClusterDrills> changed = new TreeMap<>(clusters);
        LastClusterDrills last =
                drill.outcome().good() ? new LastClusterDrills(drill, null) : new LastClusterDrills(null, drill);
        changed.merge(cluster, last, LastClusterDrills::with);
        return new LastDrills(changed);
    }

    byte[] encode() {
        return Json.bytes(this);
    }

    /** What cannot be read is as good as forgotten: the next drill writes it anew. */
    static LastDrills decode(byte[] bytes) {
        try {
            return Json.mapper().readValue(bytes, LastDrills.class);
        } catch (IOException damaged) {
            return NONE;
        }
    }
}
