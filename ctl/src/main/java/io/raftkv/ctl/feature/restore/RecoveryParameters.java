package io.raftkv.ctl.feature.restore;

import java.util.List;

/**
 * Everything that defines one recovery, as stored in its journal.
 *
 * @param cluster name of the context
 * @param clusterId {@code null} in an estimate for which no agent answered
 * @param epoch of the chosen member before the recovery
 * @param places the chosen member first, which keeps its data, the others in the order in which they join
 * @param lost members that are given up
 * @param remarks what the choice costs
 */
record RecoveryParameters(
        String cluster,
        String clusterId,
        long epoch,
        SurvivorPosition point,
        List<RestoreDestination> places,
        List<String> lost,
        List<String> remarks) {
    public RecoveryParameters {
        places = List.copyOf(places);
        lost = List.copyOf(lost);
        remarks = List.copyOf(remarks);
    }

    public RestoreDestination chosen() {
        return places.get(0);
    }

    public List<RestoreDestination> joiners() {
        return places.subList(1, places.size());
    }

    public List<String> nodes() {
        return places.stream().map(RestoreDestination::node).toList();
    }
}
