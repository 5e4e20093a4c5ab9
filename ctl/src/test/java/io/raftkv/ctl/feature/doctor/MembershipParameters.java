package io.raftkv.ctl.feature.doctor;

import java.util.List;
import java.util.Map;

/** The journal parameters of membership changes, as version 1.6.0 stores them. */
final class MembershipParameters {
    private MembershipParameters() {}

    static Map<String, ?> rebuild(String node) {
        return Map.of(
                "arrivals", List.of(Map.of("place", Map.of("id", node), "comes_back", true)), "departures", List.of());
    }

    static Map<String, ?> removal(String node) {
        return Map.of("arrivals", List.of(), "departures", List.of(Map.of("id", node)));
    }
}
