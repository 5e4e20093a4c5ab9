package io.raftkv.node.fencing;

import io.raftkv.api.HealthProblem;
import io.raftkv.node.bootstrap.FenceEvidence;
import io.raftkv.node.bootstrap.ReplaceRemedy;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Describes the evidence against a node. Released versions of raftkvctl match the beginnings of these messages. */
record FenceProblems(NodeIdentity self) {
    /** Returns the strongest problem for each reason to close the serving gate. */
    Map<NotServingReason, HealthProblem> of(List<FenceEvidence> evidence) {
        Map<NotServingReason, HealthProblem> problems = new EnumMap<>(NotServingReason.class);
        evidence.stream()
                .sorted(Comparator.comparing(FenceEvidence::confirmed).thenComparingLong(FenceEvidence::epoch))
                .forEach(each -> problems.put(reason(each), of(each)));
        return problems;
    }

    HealthProblem of(FenceEvidence evidence) {
        String id = self.nodeId();
        String witness = evidence.witness();
        if (evidence.fence() == null) {
            return problem(
                    HealthProblem.SUSPENDED,
                    evidence,
                    "seen of cluster " + self.clusterId() + ": epoch " + evidence.epoch() + " at the address of "
                            + witness + ", without a leader or under another node ID; this node is in epoch "
                            + self.epoch() + " and serves no clients until that is clear",
                    "run raftkvctl doctor. If " + witness
                            + " should not be in the cluster, stop it and run raftkvctl remove " + witness);
        }
        String replace = ReplaceRemedy.of(id);
        String source = witness + (evidence.confirmed() ? "" : ", not confirmed yet");
        return switch (evidence.fence()) {
            case SUPERSEDED ->
                problem(
                        HealthProblem.SUPERSEDED,
                        evidence,
                        "superseded: this node is in epoch " + self.epoch() + " of cluster " + self.clusterId()
                                + ", which continues in epoch " + evidence.epoch() + " (according to " + source + ")",
                        "if that epoch may be a stray copy, run raftkvctl doctor. Otherwise, " + replace);
            case REMOVED ->
                problem(
                        HealthProblem.REMOVED,
                        evidence,
                        "removed: " + id + " was removed from the cluster (according to " + source + ")",
                        "to add it back, " + replace);
            case OLD_COPY ->
                problem(
                        HealthProblem.OLD_COPY,
                        evidence,
                        id + " runs on an old copy of its data directory: " + witness
                                + " has seen it in a later state. It may be missing votes and entries that it acknowledged",
                        replace + ". If this host is a clone and the original is healthy, stop this agent instead");
            case OTHER_INSTANCE ->
                problem(
                        HealthProblem.REPLACED,
                        evidence,
                        "the member " + id + " has another data directory now, according to " + source
                                + ": this one, instance " + self.instanceId() + ", was replaced",
                        replace);
        };
    }

    private static HealthProblem problem(String code, FenceEvidence evidence, String message, String remedy) {
        return new HealthProblem(
                code, message, remedy, Map.of("witness", evidence.witness(), "epoch", Long.toString(evidence.epoch())));
    }

    private static NotServingReason reason(FenceEvidence evidence) {
        return evidence.fence() == null
                ? NotServingReason.SUSPENDED
                : switch (evidence.fence()) {
                    case SUPERSEDED -> NotServingReason.SUPERSEDED;
                    case REMOVED -> NotServingReason.REMOVED;
                    case OLD_COPY, OTHER_INSTANCE -> NotServingReason.DISOWNED;
                };
    }
}
