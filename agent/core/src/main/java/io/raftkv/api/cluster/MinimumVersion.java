package io.raftkv.api.cluster;

import java.util.Map;

/** The oldest release that can serve in one cluster with this release. It reads every format that this release writes. */
public final class MinimumVersion {
    public static final String NUMBER = "1.6.0";
    public static final String REMEDY = "upgrade to " + NUMBER + " first";

    /** No earlier release announces this version of the placement format. */
    private static final int PLACEMENT_VERSION = 3;

    private MinimumVersion() {}

    /** @param formats the format versions that an agent announces, by format name */
    public static boolean isMetBy(Map<String, Integer> formats) {
        return formats.getOrDefault(PlacementRecords.FORMAT, 0) >= PLACEMENT_VERSION;
    }
}
