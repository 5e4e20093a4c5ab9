package io.raftkv.ctl.service.diagnosis;

import static io.raftkv.ctl.base.cluster.FindingCode.ALL_DRAINED;
import static io.raftkv.ctl.base.cluster.FindingCode.AWAITING_QUORUM;
import static io.raftkv.ctl.base.cluster.FindingCode.BACKUP_FAILING;
import static io.raftkv.ctl.base.cluster.FindingCode.DATA_DIFFERS;
import static io.raftkv.ctl.base.cluster.FindingCode.DATA_OWNER;
import static io.raftkv.ctl.base.cluster.FindingCode.DISK_RESERVE;
import static io.raftkv.ctl.base.cluster.FindingCode.DISK_STALLED;
import static io.raftkv.ctl.base.cluster.FindingCode.HOST_WAITING;
import static io.raftkv.ctl.base.cluster.FindingCode.LAG;
import static io.raftkv.ctl.base.cluster.FindingCode.MEMBERSHIP_CHANGE;
import static io.raftkv.ctl.base.cluster.FindingCode.MIXED_CLUSTERS;
import static io.raftkv.ctl.base.cluster.FindingCode.MIXED_VERSIONS;
import static io.raftkv.ctl.base.cluster.FindingCode.NODE_DEGRADED;
import static io.raftkv.ctl.base.cluster.FindingCode.NODE_DOWN;
import static io.raftkv.ctl.base.cluster.FindingCode.NODE_DRAINED;
import static io.raftkv.ctl.base.cluster.FindingCode.NOT_CONFIGURED;
import static io.raftkv.ctl.base.cluster.FindingCode.NO_LEADER;
import static io.raftkv.ctl.base.cluster.FindingCode.NO_MEMBER;
import static io.raftkv.ctl.base.cluster.FindingCode.NO_VOTE;
import static io.raftkv.ctl.base.cluster.FindingCode.PORT_TAKEN;
import static io.raftkv.ctl.base.cluster.FindingCode.RESOURCE_LIMIT;
import static io.raftkv.ctl.base.cluster.FindingCode.SERVICE_DOWN;
import static io.raftkv.ctl.base.cluster.FindingCode.SETTINGS_DIFFER;
import static io.raftkv.ctl.base.cluster.FindingCode.STANDALONE_NODE;

import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Defines which findings cause other findings. */
final class CauseRules {
    /** The findings that an operation causes on the nodes that it is responsible for. */
    private static final Set<FindingCode> NODE_EFFECTS = Set.of(
            NOT_CONFIGURED,
            HOST_WAITING,
            SERVICE_DOWN,
            NODE_DOWN,
            NODE_DRAINED,
            NODE_DEGRADED,
            NO_MEMBER,
            AWAITING_QUORUM,
            MEMBERSHIP_CHANGE,
            LAG);

    /** The cluster-wide findings that are expected until an operation has finished. */
    private static final Set<FindingCode> CLUSTER_EFFECTS =
            Set.of(NO_LEADER, ALL_DRAINED, FindingCode.EPOCH_CONFLICT, MIXED_CLUSTERS, MIXED_VERSIONS, SETTINGS_DIFFER);

    private CauseRules() {}

    /** Returns whether the fault has to be repaired before an operation can continue. */
    static boolean blocksOperations(ClusterFinding finding) {
        // A spare that is down is only a warning.
        return (finding.isFailure() || finding.kind() == NODE_DOWN)
                && finding.kind().rank() != FindingCode.Rank.OTHER;
    }

    static boolean isEffectOf(UnfinishedOperation operation, ClusterFinding finding) {
        return finding.node() == null
                ? CLUSTER_EFFECTS.contains(finding.kind())
                : operation.nodes().contains(finding.node()) && NODE_EFFECTS.contains(finding.kind());
    }

    /** Returns whether a finding only repeats a problem that the cause reports more precisely. The rules have no cycles. */
    static boolean isSymptomOf(ClusterFinding cause, ClusterFinding finding, ClusterStatus status) {
        return switch (finding.kind()) {
            case NODE_DOWN ->
                isOnSameNode(
                        cause,
                        finding,
                        STANDALONE_NODE,
                        FindingCode.VOLUME_NOT_MOUNTED,
                        HOST_WAITING,
                        SERVICE_DOWN,
                        PORT_TAKEN,
                        DATA_OWNER,
                        NOT_CONFIGURED,
                        RESOURCE_LIMIT);
            case SERVICE_DOWN -> isOnSameNode(cause, finding, HOST_WAITING, NOT_CONFIGURED);
            case NOT_CONFIGURED -> isOnSameNode(cause, finding, HOST_WAITING);
            case NODE_DEGRADED -> {
                List<HealthProblem> problems = status.require(finding.node()).problems();
                yield !problems.isEmpty() && problems.stream().allMatch(problem -> explains(cause, finding, problem));
            }
            case NO_VOTE ->
                isOnSameNode(cause, finding, DATA_DIFFERS)
                        || (cause.advice() != null && isOnSameNode(cause, finding, NODE_DEGRADED));
            case LAG -> isOnSameNode(cause, finding, MEMBERSHIP_CHANGE, DISK_STALLED, NO_VOTE);
            case SLOW_DISK, WRITE_LATENCY -> isOnSameNode(cause, finding, DISK_STALLED);
            case WRITES_FAIL ->
                cause.kind() == NO_LEADER || isOnSameNode(cause, finding, NODE_DRAINED, DISK_STALLED, DISK_RESERVE);
            case MORE_FAILURES ->
                Set.of(NO_LEADER, DISK_RESERVE, NODE_DRAINED, ALL_DRAINED).contains(cause.kind());
            case EVEN_VOTERS ->
                cause.kind() == HOST_WAITING && status.member(cause.node()).isEmpty();
            // Requests pile up while the cluster cannot commit, however well the clients behave.
            case CLIENT_LIMIT ->
                "requests".equals(finding.subject())
                        && (cause.kind() == NO_LEADER || isOnSameNode(cause, finding, DISK_STALLED));
            case CLOCKS -> cause.kind() == FindingCode.CLOCK_WRONG;
            case DISK_FILLS -> isOnSameNode(cause, finding, DISK_RESERVE);
            case BACKUP_LAGGING -> cause.kind() == BACKUP_FAILING && Objects.equals(cause.subject(), finding.subject());
            default -> false;
        };
    }

    /** Returns whether the cause accounts for one of the problems that a degraded node reports. */
    private static boolean explains(ClusterFinding cause, ClusterFinding degraded, HealthProblem problem) {
        return switch (problem.code()) {
            case HealthProblem.DISK_STALLED -> isOnSameNode(cause, degraded, DISK_STALLED);
            case HealthProblem.NO_SPACE -> isOnSameNode(cause, degraded, DISK_RESERVE);
            case HealthProblem.DIVERGED, HealthProblem.REPLICAS_DIFFER -> cause.kind() == DATA_DIFFERS;
            case HealthProblem.AUDIT, HealthProblem.NO_CHECK ->
                isOnSameNode(cause, degraded, DISK_STALLED, DISK_RESERVE);
            case HealthProblem.NO_LEADER,
                    HealthProblem.NO_PROGRESS,
                    HealthProblem.CATCHING_UP,
                    HealthProblem.WRITES_FAILING,
                    HealthProblem.READS_FAILING ->
                cause.kind() == NO_LEADER || isOnSameNode(cause, degraded, DISK_STALLED, DISK_RESERVE, NO_VOTE);
            default -> false;
        };
    }

    private static boolean isOnSameNode(ClusterFinding cause, ClusterFinding finding, FindingCode... codes) {
        return Objects.equals(cause.node(), finding.node()) && List.of(codes).contains(cause.kind());
    }
}
