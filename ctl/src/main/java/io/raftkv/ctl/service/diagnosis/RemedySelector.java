package io.raftkv.ctl.service.diagnosis;

import static io.raftkv.ctl.base.remedy.ActionKind.JOIN;
import static io.raftkv.ctl.base.remedy.ActionKind.WAIT;

import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.base.remedy.Prerequisite;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.List;
import java.util.Optional;

/**
 * Adapts a check's remedy to the situation, or defers the remedy if its prerequisites are not met.
 */
record RemedySelector(Situation situation, DataLoss loss) {
    DiagnosedFinding select(ClusterFinding finding) {
        Remedy remedy = remedyFor(finding);
        ActionKind kind = remedy == null ? WAIT : remedy.first().kind();
        return situation.operations().stream()
                .filter(UnfinishedOperation::changesCluster)
                .filter(operation -> !(operation.needsLeaderNow() && finding.kind() == FindingCode.NO_LEADER))
                .filter(operation -> (CauseRules.isEffectOf(operation, finding)
                                && !isUnreachableHost(finding)
                                && !outlasts(operation, finding, kind))
                        || kind.needs(Prerequisite.NO_OPERATION))
                .findFirst()
                .map(UnfinishedOperation::deferral)
                .or(() -> pendingChoiceOfEpoch(finding, kind))
                .or(() -> missingPrerequisite(kind))
                .map(deferral -> new DiagnosedFinding(finding, FindingRole.DEFERRED, deferral))
                .orElseGet(() -> new DiagnosedFinding(
                        finding,
                        FindingRole.ACTIONABLE,
                        kind.needs(Prerequisite.HOST_ACCESS) ? adaptToHostAccess(remedy, finding) : remedy));
    }

    /** Returns whether a check of the host has found a fault that would also make the resumed operation fail. */
    private boolean outlasts(UnfinishedOperation operation, ClusterFinding finding, ActionKind repair) {
        return finding.node() != null
                && situation.access(finding.node()) == HostAccess.AVAILABLE
                && switch (repair) {
                    case STOP_SERVICE -> true;
                    case FREE_SPACE, REPAIR_HOST, CHECK_NETWORK, STOP -> !operation.isRunning();
                    case FIX_CONFIG, LOGS -> !operation.isRunning() && !operation.editsFiles();
                    default -> false;
                };
    }

    private Remedy remedyFor(ClusterFinding finding) {
        if (finding.kind() == FindingCode.NODE_DOWN && finding.advice() == null) {
            return new NodeDownAdvice(situation, loss).of(situation.status().require(finding.node()));
        }
        if (finding.kind() == FindingCode.NO_LEADER) {
            return loss.recovery(situation, List.of()).orElse(finding.advice());
        }
        if (finding.kind() == FindingCode.EVEN_VOTERS
                && finding.advice().first().kind() == JOIN
                && situation.hosts().isEmpty()) {
            return JOIN.run("raftkvctl join ID HOST")
                    .labeled(
                            "start a new or removed node with an empty data directory (see \"Replace a volume\" in the containers runbook), and run")
                    .or("or: raftkvctl remove ID");
        }
        return finding.advice();
    }

    /** Returns whether the finding reports an unreachable host, which no operation can cause or repair. */
    boolean isUnreachableHost(ClusterFinding finding) {
        return finding.kind() == FindingCode.NODE_DOWN
                && situation.isHostUnreachable(situation.status().require(finding.node()));
    }

    /** Defers every remedy that could start the wrong epoch, or discard the right one. */
    private Optional<Remedy> pendingChoiceOfEpoch(ClusterFinding finding, ActionKind kind) {
        boolean conflict =
                situation.status().findings().stream().anyMatch(each -> each.kind() == FindingCode.EPOCH_CONFLICT);
        boolean chooses = kind == ActionKind.START
                || kind.needs(Prerequisite.NO_OPERATION)
                || finding.kind() == FindingCode.NO_LEADER;
        return Optional.of(WAIT.instruct("choose the real epoch first")).filter(wait -> conflict && chooses);
    }

    private Optional<Remedy> missingPrerequisite(ActionKind kind) {
        ClusterStatus status = situation.status();
        if (kind.needs(Prerequisite.LEADER) && !status.hasLeader() && !status.hasOnlyFormerMembers()) {
            return loss.recovery(situation, List.of())
                    .or(() -> Optional.of(WAIT.instruct("regain quorum first")).filter(wait -> status.tolerates() < 0));
        }
        List<String> down = status.members().stream()
                .filter(node -> !node.isUp())
                .map(NodeStatus::id)
                .toList();
        return kind.needs(Prerequisite.ALL_MEMBERS) && !down.isEmpty()
                ? Optional.of(WAIT.instruct("resolve the outage of " + String.join(", ", down) + " first"))
                : Optional.empty();
    }

    private Remedy adaptToHostAccess(Remedy remedy, ClusterFinding finding) {
        ClusterStatus status = situation.status();
        List<String> needed = status.members().stream()
                .map(NodeStatus::id)
                .filter(id -> finding.node() == null || finding.node().equals(id))
                .toList();
        if (needed.stream().anyMatch(status.drift().outdatedMembers()::contains)) {
            return ContextDrift.sync(status.name()).then(remedy);
        }
        return needed.stream()
                        .map(situation::access)
                        .allMatch(access -> access == HostAccess.AVAILABLE || access == HostAccess.NOT_CHECKED)
                ? remedy
                : remedy.withoutHostAccess();
    }
}
