package io.raftkv.ctl.service.kit;

import java.util.List;
import java.util.Map;

/**
 * The cluster's record of its newest recovery kit. It contains no secrets.
 *
 * @param rotations see {@link RecoveryKit#rotations}
 */
record KitRecord(String clusterId, List<String> nodes, Map<String, Long> rotations) {
    static final String NAME = "kit";

    KitRecord {
        nodes = List.copyOf(nodes);
        rotations = Map.copyOf(rotations);
    }
}
