package io.raftkv.ctl.lab.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** The cluster as {@code status} reports it. */
record ClusterView(String clusterId, long epoch, String leader, List<String> members, List<String> spareHosts) {
    static ClusterView of(JsonNode status, List<String> hosts) {
        List<String> members = status.path("nodes")
                .valueStream()
                .filter(node -> node.hasNonNull("suffrage"))
                .map(node -> node.path("id").asText())
                .sorted()
                .toList();
        return new ClusterView(
                status.path("cluster_id").asText(),
                status.path("epoch").asLong(),
                status.path("leader").asText(),
                members,
                hosts.stream().filter(host -> !members.contains(host)).toList());
    }

    List<String> membersExcept(String node) {
        return members.stream().filter(member -> !member.equals(node)).toList();
    }
}
