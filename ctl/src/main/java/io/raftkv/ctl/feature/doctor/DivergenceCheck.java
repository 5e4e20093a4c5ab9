package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.COMMAND;
import static io.raftkv.ctl.base.remedy.ActionKind.REBUILD;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Determines which member's data differs from the majority's. Every member that detects a difference reports the hashes
 * that it saw, so a report alone does not identify the diverged member.
 */
final class DivergenceCheck {
    private static final String HASH_PREFIX = "hash.";

    private DivergenceCheck() {}

    static List<DoctorFinding> of(ClusterStatus status) {
        TreeMap<Long, Map<String, String>> hashesByIndex = new TreeMap<>();
        status.nodes().stream()
                .flatMap(node -> node.problems().stream())
                .filter(problem -> problem.code().equals(HealthProblem.REPLICAS_DIFFER))
                .forEach(report -> {
                    Map<String, String> hashes = hashesByIndex.computeIfAbsent(
                            Long.valueOf(report.details().get("index")), index -> new TreeMap<>());
                    report.details().forEach((name, value) -> {
                        if (name.startsWith(HASH_PREFIX)) {
                            hashes.put(name.substring(HASH_PREFIX.length()), value);
                        }
                    });
                });
        return hashesByIndex.isEmpty()
                ? List.of()
                : evaluate(
                        status,
                        hashesByIndex.lastKey(),
                        hashesByIndex.lastEntry().getValue());
    }

    private static List<DoctorFinding> evaluate(ClusterStatus status, long index, Map<String, String> hashes) {
        Optional<String> majorityHash = hashes.values().stream()
                .filter(hash -> hashes.keySet().stream()
                                .filter(id -> hashes.get(id).equals(hash))
                                .filter(id -> status.node(id)
                                        .filter(NodeStatus::isVoter)
                                        .isPresent())
                                .count()
                        >= new Quorum(status.voters()).majority())
                .findFirst();
        if (majorityHash.isEmpty()) {
            return List.of(noMajority(status, index, hashes.keySet()));
        }
        return hashes.keySet().stream()
                .filter(id -> !hashes.get(id).equals(majorityHash.get()))
                .map(id -> DoctorFinding.failure(
                        FindingCode.DATA_DIFFERS,
                        id,
                        "this node's data differs from the majority's at log index " + index,
                        "this node may have returned incorrect data to clients",
                        REBUILD.on(id)))
                .toList();
    }

    private static DoctorFinding noMajority(ClusterStatus status, long index, Set<String> nodes) {
        String other = nodes.stream()
                .filter(id -> !id.equals(status.leader()))
                .findFirst()
                .orElseThrow();
        return DoctorFinding.failure(
                FindingCode.DATA_DIFFERS,
                null,
                String.join(" and ", nodes) + " have different data at log index " + index,
                "there is no majority to determine which data is correct, and reads return different"
                        + " results on different nodes",
                COMMAND.run(command("raftkvctl node drain %s", other))
                        .comment("then all clients read from the leader"));
    }
}
