package io.raftkv.ctl.base.cluster;

import io.raftkv.api.Quorum;
import java.util.List;
import java.util.Map;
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

    /** Returns a warning if the working voters would survive the loss of fewer zones after a change of the voters. */
    public static Optional<String> loss(ClusterStatus status, List<String> votersAfter, String time) {
        List<String> working = votersAfter.stream()
                .filter(id ->
                        !status.voterIds().contains(id) || status.require(id).isAble())
                .toList();
        ZoneTolerance after =
                of(votersAfter, working, status.placementOrDefault().zones());
        return current(status)
                .filter(now ->
                        !now.criticalZones.containsAll(after.criticalZones) || (now.survives() && !after.survives()))
                .map(now -> "ZONES: the cluster " + now.describe() + " now; " + time + ", it " + after.describe());
    }

    private static ZoneTolerance of(List<String> voters, List<String> working, Map<String, String> zones) {
        return new ZoneTolerance(
                new Quorum(voters.size())
                        .criticalZones(working.stream().map(zones::get).toList()),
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
