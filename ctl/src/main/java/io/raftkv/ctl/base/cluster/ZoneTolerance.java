package io.raftkv.ctl.base.cluster;

import io.raftkv.api.Quorum;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Whether a cluster keeps quorum if it loses all voters of one zone. Spares do not count, because a promotion needs quorum.
 *
 * @param criticalZones the zones without which there is no quorum
 * @param withoutZone the voters whose zone is unknown
 */
public record ZoneTolerance(List<String> criticalZones, List<String> withoutZone) {
    /** Returns the tolerance with the voters that are working now, or empty if no member has a zone or there is no leader. */
    public static Optional<ZoneTolerance> current(ClusterStatus status) {
        Map<String, String> zones = status.placementOrDefault().zones();
        List<String> working = status.nodes().stream()
                .filter(NodeStatus::isAble)
                .map(NodeStatus::id)
                .toList();
        return Optional.of(of(status.voterIds(), working, zones)).filter(any -> !zones.isEmpty() && status.hasLeader());
    }

    /** Returns a warning for a plan if its change ends the tolerance that the configured voters have. */
    public static Optional<String> warning(
            ClusterStatus status, List<String> votersAfter, Map<String, String> zonesAfter) {
        List<String> voters = status.voterIds();
        ZoneTolerance after = of(votersAfter, votersAfter, zonesAfter);
        return of(voters, voters, status.placementOrDefault().zones()).survives() && !after.survives()
                ? Optional.of(
                        "ZONES: the cluster survives the loss of any one zone now; afterward, it " + after.describe())
                : Optional.empty();
    }

    private static ZoneTolerance of(List<String> voters, List<String> working, Map<String, String> zones) {
        Quorum quorum = new Quorum(voters.size());
        return new ZoneTolerance(
                working.stream()
                        .map(zones::get)
                        .filter(Objects::nonNull)
                        .filter(zone -> !quorum.isReachedBy(working.stream()
                                .filter(id -> !zone.equals(zones.get(id)))
                                .count()))
                        .distinct()
                        .sorted()
                        .toList(),
                voters.stream().filter(id -> !zones.containsKey(id)).toList());
    }

    private boolean survives() {
        return criticalZones.isEmpty() && withoutZone.isEmpty();
    }

    /** Returns the predicate of a sentence about the cluster. */
    public String describe() {
        if (!criticalZones.isEmpty()) {
            return "does not survive the loss of zone " + String.join(" or ", criticalZones);
        }
        return survives()
                ? "survives the loss of any one zone"
                : "may not survive the loss of a zone, because no zone is set for " + String.join(", ", withoutZone);
    }
}
