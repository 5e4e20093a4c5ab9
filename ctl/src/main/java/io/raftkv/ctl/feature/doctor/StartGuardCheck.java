package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.CREATE_CLUSTER;
import static io.raftkv.ctl.base.remedy.ActionKind.REBUILD;
import static io.raftkv.ctl.base.remedy.ActionKind.RECOVER_QUORUM;
import static io.raftkv.ctl.base.remedy.ActionKind.RESTORE;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.service.diagnosis.Situation;
import io.raftkv.ctl.service.diagnosis.UnfinishedOperation;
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
                FindingCode.HOST_WAITING,
                id,
                "the host is " + guard.description(),
                "the service cannot start until the node's data is in place, because it could bootstrap an empty cluster",
                canRejoin ? REBUILD.on(id) : clusterRemedy(guard, id, facts, situation.unreachableHosts()))));
        return findings;
    }

    private static Remedy clusterRemedy(StartGuard guard, String id, ClusterFacts facts, List<String> unreachable) {
        Remedy restore = RESTORE.on("latest");
        return switch (guard.purpose()) {
            case RESTORE ->
                (unreachable.isEmpty()
                                ? restore
                                : UnfinishedOperation.afterReturnOf(
                                        unreachable,
                                        Remedy.DOCTOR,
                                        RESTORE.on("latest", command(" --without %s", String.join(",", unreachable)))))
                        .comment("or name the backup that was being restored");
            case RECOVERY ->
                facts.operations().stream()
                                .anyMatch(known -> known.id().equals(guard.operation())
                                        && known.operation().begun().kind().equals("recover"))
                        ? RECOVER_QUORUM
                                .on("", " --dry-run")
                                .labeled("repeat the recovery")
                                .or("to use data that was set aside, see the quorum-loss runbook")
                        : CREATE_CLUSTER.run("raftkvctl recover cluster HOST... --kit FILE --package FILE");
            case JOIN -> REBUILD.on(id); // the diagnosis substitutes the recovery that is needed first
            case CREATE -> CREATE_CLUSTER.run("raftkvctl cluster create HOST... --name NAME --package FILE");
        };
    }
}
