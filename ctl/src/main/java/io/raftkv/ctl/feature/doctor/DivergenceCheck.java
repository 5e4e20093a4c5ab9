package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which member has other data than the rest. Every member that sees a difference reports it, with the hashes that it
 * has seen, so a report alone accuses nobody.
 */
final class DivergenceCheck {
    private static final String HASH = "hash.";
    private static final String PAGE = "RaftReplicaDivergence";

    private DivergenceCheck() {}

    static boolean isAbout(HealthProblem problem) {
        return problem.code().equals(HealthProblem.REPLICAS_DIFFER)
                || problem.code().equals(HealthProblem.DIVERGED);
    }

    static List<DoctorFinding> of(ClusterStatus status) {
        TreeMap<Long, Map<String, String>> seen = new TreeMap<>();
        status.nodes().stream()
                .flatMap(node -> node.problems().stream())
                .filter(problem -> problem.code().equals(HealthProblem.REPLICAS_DIFFER))
                .forEach(report -> {
                    Map<String, String> hashes =
                            seen.computeIfAbsent(Long.valueOf(report.details().get("index")), index -> new TreeMap<>());
                    report.details().forEach((name, value) -> {
                        if (name.startsWith(HASH)) {
                            hashes.put(name.substring(HASH.length()), value);
                        }
                    });
                });
        return seen.isEmpty()
                ? List.of()
                : judge(status, seen.lastKey(), seen.lastEntry().getValue());
    }

    private static List<DoctorFinding> judge(ClusterStatus status, long index, Map<String, String> hashes) {
        Optional<String> right = hashes.values().stream()
                .filter(hash -> hashes.keySet().stream()
                                .filter(id -> hashes.get(id).equals(hash))
                                .filter(id -> status.node(id)
                                        .filter(NodeStatus::isVoter)
                                        .isPresent())
                                .count()
                        >= new Quorum(status.voters()).majority())
                .findFirst();
        if (right.isEmpty()) {
            return List.of(undecided(status, index, hashes.keySet()));
        }
        return hashes.keySet().stream()
                .filter(id -> !hashes.get(id).equals(right.get()))
                .map(id -> DoctorFinding.failure(
                        "DATA_DIFFERS",
                        id,
                        "this node's data differs from the majority's at log index " + index,
                        "this node may have returned incorrect data to clients",
                        "raftkvctl replace " + id,
                        PAGE))
                .toList();
    }

    private static DoctorFinding undecided(ClusterStatus status, long index, Set<String> nodes) {
        String other = nodes.stream()
                .filter(id -> !id.equals(status.leader()))
                .findFirst()
                .orElseThrow();
        return DoctorFinding.failure(
                "DATA_DIFFERS",
                null,
                String.join(" and ", nodes) + " have different data at log index " + index,
                "there is no majority to determine which data is correct, and reads return different"
                        + " results on different nodes",
                "raftkvctl node drain " + other + "   # then all clients read from the leader",
                PAGE);
    }
}
