package io.raftkv.ctl.base.cluster;

import java.lang.module.ModuleDescriptor.Version;
import java.util.Comparator;

/** Orders the versions that agents report. */
public final class AgentVersions {
    /** Sorts the oldest version first, and unknown or malformed versions last. */
    public static final Comparator<String> OLDEST_FIRST =
            Comparator.comparing(AgentVersions::parse, Comparator.nullsLast(Comparator.<Version>naturalOrder()));

    private AgentVersions() {}

    /** Returns false if either version is unknown. */
    public static boolean isOlder(String version, String other) {
        return parse(other) != null && OLDEST_FIRST.compare(version, other) < 0;
    }

    private static Version parse(String version) {
        try {
            return Version.parse(version);
        } catch (IllegalArgumentException nullOrMalformed) {
            return null;
        }
    }
}
