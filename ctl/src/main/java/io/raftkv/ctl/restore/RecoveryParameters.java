package io.raftkv.ctl.restore;

import io.raftkv.ctl.restore.RestoreParameters.Place;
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
        Point point,
        List<Place> places,
        List<String> lost,
        List<String> remarks) {
    public RecoveryParameters {
        places = List.copyOf(places);
        lost = List.copyOf(lost);
        remarks = List.copyOf(remarks);
    }

    /**
     * How far the chosen member reaches.
     *
     * @param exact whether its files were read, rather than its running agent asked
     * @param reach in words
     * @param keyCount {@code null} when not known
     * @param uncertain entries from here on were never known to be committed; {@code null} for none, or when not known
     */
    public record Point(boolean exact, long index, String reach, Long keyCount, Long uncertain) {}

    public Place chosen() {
        return places.get(0);
    }

    public List<Place> joiners() {
        return places.subList(1, places.size());
    }

    public List<String> nodes() {
        return places.stream().map(Place::node).toList();
    }
}
