package io.raftkv.ctl.feature.restore;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * @param running survivors whose service runs; while there are any, how far they reach is only what their agents
 *     say
 * @param gone why other nodes of the inventory are no survivors, by id
 */
record SurvivorProbeResult(
        List<Survivor> survivors, List<String> running, Map<String, String> gone, List<KnownMember> members) {
    boolean isExact() {
        return running.isEmpty();
    }

    QuorumLossCheck loss() {
        List<String> down = survivors.stream()
                .map(Survivor::node)
                .filter(node -> !running.contains(node))
                .toList();
        return new QuorumLossCheck(survivors, Set.copyOf(down), members);
    }
}
