package io.raftkv.ctl.feature.restore.quorum;

import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import java.util.List;

/**
 * The parameters of a quorum recovery, as stored in its journal.
 *
 * @param cluster the context name
 * @param clusterId {@code null} in an estimate for which no agent responded
 * @param epoch the selected member's epoch before the recovery
 * @param abandonedEpoch the highest epoch that the operator has given up, or {@code null}
 * @param places the selected member, which keeps its data, followed by the others in join order
 * @param lost the members declared lost
 * @param lostVoters the lost members that were voters; absent from the journals of 1.6, which counted all of them
 * @param remarks the consequences of the selection
 * @param repository the {@code --repo} argument, or {@code null}
 */
record RecoveryParameters(
        String cluster,
        String clusterId,
        long epoch,
        Long abandonedEpoch,
        SurvivorPosition point,
        List<RestoreDestination> places,
        List<String> lost,
        List<String> lostVoters,
        List<String> remarks,
        String repository) {
    public RecoveryParameters {
        places = List.copyOf(places);
        lost = List.copyOf(lost);
        lostVoters = lostVoters == null ? lost : List.copyOf(lostVoters);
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
