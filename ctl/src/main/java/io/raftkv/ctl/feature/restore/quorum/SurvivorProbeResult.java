package io.raftkv.ctl.feature.restore.quorum;

import io.raftkv.ctl.feature.restore.epoch.KnownMember;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The observed state of a cluster that has lost quorum.
 *
 * @param running the survivors whose service is running; if there are any, log positions are estimates from the agents
 * @param gone the reason why each other inventory node is not a survivor, by ID
 * @param unreachable the nodes in {@code gone} whose hosts are unreachable
 * @param keptEpoch the epoch that the operator has declared the real one
 */
record SurvivorProbeResult(
        List<Survivor> survivors,
        List<String> running,
        Map<String, String> gone,
        List<String> unreachable,
        List<KnownMember> members,
        Optional<Long> keptEpoch) {
    boolean isExact() {
        return running.isEmpty();
    }

    /** Returns the highest epoch that a survivor belongs to or has seen, if the operator has chosen a lower one. */
    Optional<Long> abandonedEpoch() {
        long highest = survivors.stream()
                .mapToLong(each -> Math.max(each.epoch(), each.higherEpoch()))
                .max()
                .orElse(0);
        return keptEpoch.filter(kept -> kept < highest).map(kept -> highest);
    }

    /** Returns the running survivors that keep their data when they are stopped. */
    List<String> runningWithFiles() {
        return running.stream()
                .filter(node ->
                        survivors.stream().noneMatch(each -> each.node().equals(node) && each.losesDataWhenStopped()))
                .toList();
    }

    /** Returns the survivors that cannot help to elect a leader. */
    List<String> unusable() {
        return survivors.stream()
                .filter(each -> !each.isUsable())
                .map(Survivor::node)
                .toList();
    }

    /**
     * Keeps the unusable survivors of an earlier probe that have no data now, so that they rejoin as planned. A node whose
     * files were deleted has its data only until it stops.
     */
    SurvivorProbeResult withEmptiedSince(SurvivorProbeResult earlier) {
        List<Survivor> emptied = earlier.survivors.stream()
                .filter(each -> !each.isUsable() && gone.containsKey(each.node()) && !unreachable.contains(each.node()))
                .toList();
        Map<String, String> stillGone = new LinkedHashMap<>(gone);
        emptied.forEach(each -> stillGone.remove(each.node()));
        return new SurvivorProbeResult(
                Stream.concat(survivors.stream(), emptied.stream()).toList(),
                running,
                stillGone,
                unreachable,
                members,
                keptEpoch);
    }

    QuorumLossCheck loss() {
        List<String> down = survivors.stream()
                .map(Survivor::node)
                .filter(node -> !running.contains(node))
                .toList();
        return new QuorumLossCheck(survivors, Set.copyOf(down), members, keptEpoch.isPresent());
    }

    boolean isMember(String node) {
        return members.stream().anyMatch(member -> member.name().equals(node));
    }
}
