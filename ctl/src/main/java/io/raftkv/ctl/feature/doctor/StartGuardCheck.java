package io.raftkv.ctl.feature.doctor;

import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.service.diagnosis.Situation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reports hosts that cannot start because they are waiting for their data. */
final class StartGuardCheck {

    private StartGuardCheck() {}

    /** The remedies apply once the guard's operation has ended. Until then, the diagnosis defers them. */
    static List<DoctorFinding> of(ClusterFacts facts) {
        Map<String, StartGuard> guards = new TreeMap<>();
        facts.hosts().forEach((id, host) -> host.guard().ifPresent(guard -> guards.put(id, guard)));
        Situation situation = new Situation(facts.status(), facts.hostAccess(), List.of());
        // A restore discards data, so it is advised only if too few nodes have kept theirs.
        boolean canRejoin = facts.status().hasLeader() || situation.allowsQuorumWithout(guards.keySet());
        List<DoctorFinding> findings = new ArrayList<>();
        guards.forEach((id, guard) -> findings.add(DoctorFinding.of(
                facts.status().drift().isRemoved(id) ? FindingSeverity.WARNING : FindingSeverity.FAILURE,
                "HOST_WAITING",
                id,
                "the host is " + guard.description(),
                "the service cannot start until the node's data is in place, because it could bootstrap an empty cluster",
                canRejoin ? "raftkvctl replace " + id : clusterRemedy(guard, facts, situation.unreachableHosts()),
                "health")));
        return findings;
    }

    private static String clusterRemedy(StartGuard guard, ClusterFacts facts, List<String> unreachable) {
        String lost = String.join(",", unreachable);
        String restore = "raftkvctl restore run latest";
        return switch (guard.purpose()) {
            case RESTORE ->
                (unreachable.isEmpty()
                                ? restore
                                : "if " + lost + " is permanently lost: " + restore + " --without " + lost
                                        + "; otherwise, bring the host back and run raftkvctl doctor again")
                        + "   # or name the backup that was being restored";
            case RECOVERY ->
                facts.operations().stream()
                                .anyMatch(known -> known.id().equals(guard.operation())
                                        && known.operation().begun().kind().equals("recover"))
                        ? "repeat the recovery: raftkvctl recover quorum --dry-run; to use data that was set aside, see the quorum-loss runbook"
                        : "raftkvctl recover cluster HOST... --kit FILE --package FILE";
            case JOIN -> "raftkvctl recover quorum --dry-run";
            case CREATE -> "raftkvctl cluster create HOST... --name NAME --package FILE";
        };
    }
}
