package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.PlacementClient;
import io.raftkv.ctl.base.cluster.ZoneTolerance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The role and zone of a node that is about to join.
 *
 * @param zone {@code null} to keep the zone that is recorded for this ID and address, if any
 */
record NewMemberPlacement(String id, String address, boolean nonvoter, boolean spare, String zone) {
    /** Runs before the join, so that an interrupted join needs no further step. The records do not affect a nonmember. */
    void save(AgentClient client) {
        PlacementClient records = new PlacementClient(client);
        if (zone != null) {
            records.setZone(id, address, zone);
        }
        if (nonvoter) {
            records.setSpare(id, spare);
        }
    }

    /** Returns whether the leader reports a working member with this address, role and zone. */
    boolean isInEffect(ClusterStatus status) {
        NodeStatus node = status.member(id).filter(NodeStatus::replicates).orElse(null);
        if (node == null || !status.hasLeader() || node.isChanging() || !address.equals(node.address())) {
            return false;
        }
        String current = status.placementOrDefault().zones().getOrDefault(id, "");
        return node.isVoter() != nonvoter && status.isSpare(id) == spare && (zone == null || zone.equals(current));
    }

    String describeResultingVoters(ClusterStatus status) {
        if (spare) {
            return "the node is a spare, which takes the place of a voter that fails";
        }
        return nonvoter
                ? "the node stays a nonvoter: the cluster tolerates as many failures as before"
                : MemberChangePlanner.describeQuorumChange(status, 1);
    }

    /** @param replaced the member that leaves, if any */
    Optional<String> zoneWarning(ClusterStatus status, Optional<String> replaced) {
        List<String> voters = Stream.concat(status.voterIds().stream(), nonvoter ? Stream.empty() : Stream.of(id))
                .filter(voter -> !replaced.equals(Optional.of(voter)))
                .distinct()
                .toList();
        Map<String, String> zones = new HashMap<>(status.placementOrDefault().zones());
        if (zone != null && !zone.isEmpty()) {
            zones.put(id, zone);
        }
        return ZoneTolerance.warning(status, voters, zones);
    }
}
