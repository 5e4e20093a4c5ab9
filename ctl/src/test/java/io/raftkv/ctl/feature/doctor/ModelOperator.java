package io.raftkv.ctl.feature.doctor;

import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Action;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.base.remedy.Prerequisite;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.feature.doctor.ModelCluster.Work;
import io.raftkv.ctl.feature.doctor.ModelNode.Condition;
import io.raftkv.ctl.feature.doctor.ModelNode.Config;
import io.raftkv.ctl.feature.doctor.ModelNode.Data;
import io.raftkv.ctl.feature.doctor.ModelNode.Fault;
import io.raftkv.ctl.feature.doctor.ModelNode.Power;
import io.raftkv.ctl.feature.doctor.ModelNode.Role;
import io.raftkv.ctl.feature.doctor.ModelNode.Service;
import io.raftkv.ctl.feature.member.MembershipRules;
import io.raftkv.ctl.feature.restore.quorum.RecoveryRules;
import io.raftkv.ctl.service.rolling.QuorumSafetyCheck;
import java.util.List;

/**
 * Applies the first action of a finding to a {@link ModelCluster}. A command is checked against the real prerequisites
 * that depend on the cluster's status. A manual repair works only if it is the one that the node needs.
 *
 * @param status the status that raftkvctl sees
 */
record ModelOperator(ModelCluster cluster, ClusterStatus status) {
    /** Signals that an action was refused, could not help, or did harm. */
    static final class WrongAdvice extends RuntimeException {
        private static final long serialVersionUID = 1L;

        WrongAdvice(String message) {
            super(message, null, false, false);
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new WrongAdvice(otherwise);
        }
    }

    /** Returns the action for lost hosts if all of those hosts are permanently lost, or else the first action. */
    Action choose(ClusterFinding finding) {
        Remedy remedy = finding.advice();
        require(remedy != null, "there is no remedy");
        boolean lost = remedy.ifLost() != null
                && remedy.ifLost().nodes().stream().allMatch(id -> cluster.node(id).power == Power.LOST);
        return lost ? remedy.ifLost().actions().get(0) : remedy.first();
    }

    /** Returns false if the fault needs a manual repair that this model does not cover. */
    boolean apply(Action action, String findingNode) {
        ActionKind kind = action.kind();
        require(
                !kind.needs(Prerequisite.NO_OPERATION) || cluster.work == Work.NONE,
                "refused: an operation is unfinished");
        require(!kind.needs(Prerequisite.LEADER) || cluster.leader().isPresent(), "refused: there is no leader");
        String id = action.target() != null && action.target().startsWith("node") ? action.target() : findingNode;
        ModelNode node = id == null ? null : cluster.node(id);
        try {
            switch (kind) {
                case WAIT -> passTime();
                case CHECK_HOST -> {
                    cluster.nodes.forEach(ModelOperator::reconnect);
                    passTime();
                }
                case CHECK_NETWORK -> repair(node, Fault.HTTP_BLOCKED);
                case FREE_SPACE -> repair(node, Fault.DISK_FULL);
                case FIX_CONFIG -> fixConfiguration(node);
                case UNDRAIN -> repair(node, Fault.DRAINED);
                case LOGS, REPAIR_HOST -> {
                    return investigate(node);
                }
                case START -> start(node);
                case STOP -> stop(node, action.command().endsWith("--accept-outage"));
                case RESTART -> {
                    stop(node, false);
                    start(node);
                }
                case STOP_SERVICE -> {
                    require(!node.keepsData(), "a member is stopped");
                    node.service = Service.STOPPED;
                    node.fault = Fault.NONE;
                }
                case REBUILD -> rebuild(node);
                case REMOVE -> remove(node);
                case PROMOTE -> {
                    require(node.replicates(), "refused: the node has not caught up");
                    node.role = Role.VOTER;
                }
                case REPLACE -> {
                    require(node.power == Power.LOST, "a host that can return is replaced");
                    node.become(Condition.HEALTHY);
                }
                case JOIN ->
                    join(cluster.nodes.stream()
                                            .filter(each -> !each.member)
                                            .findFirst()
                                            .orElseThrow(() -> new WrongAdvice("no voter is missing")))
                                    .role =
                            Role.VOTER;
                case RECOVER_QUORUM -> recoverQuorum();
                case RESTORE, CREATE_CLUSTER -> restore(action);
                case RESUME -> resume();
                case ABORT -> abort();
                case ABANDON -> abandon();
                default -> throw new WrongAdvice("the action does not fit any modeled fault");
            }
        } catch (CtlException refusal) {
            throw new WrongAdvice("refused: " + refusal.getMessage());
        }
        require(!cluster.settle(), "a node serves an empty store");
        return true;
    }

    private void passTime() {
        cluster.work = cluster.work == Work.RUNNING ? Work.NONE : cluster.work;
        cluster.swap();
    }

    private static void reconnect(ModelNode node) {
        node.power = node.power == Power.OFF ? Power.ON : node.power;
        node.fault = node.fault == Fault.HTTP_BLOCKED ? Fault.NONE : node.fault;
    }

    private static void repair(ModelNode node, Fault fault) {
        require(node.fault == fault, "the node does not have the fault " + fault);
        node.fault = Fault.NONE;
    }

    private static void fixConfiguration(ModelNode node) {
        boolean lost = node.config != Config.MEMBER && node.data == Data.INTACT;
        require(
                lost || node.fault == Fault.SMALL_HEAP || node.fault == Fault.BAD_CONFIG,
                "the configuration is not the cause");
        node.config = Config.MEMBER;
        node.fault = Fault.NONE;
    }

    /** The operator reads the log on the host, and repairs whatever needs no other node. */
    private boolean investigate(ModelNode node) {
        require(node.power == Power.ON && !(node.responds() && node.replicates()), "the log shows no fault");
        if (node.data != Data.INTACT) {
            return false;
        }
        node.become(Condition.HEALTHY);
        node.service = Service.RESTARTING;
        cluster.settle();
        return true;
    }

    private void start(ModelNode node) {
        require(
                node.power == Power.ON && !node.guarded && node.config != Config.NOT_INSTALLED,
                "refused: the service cannot be started");
        node.service = Service.RESTARTING;
        require(!cluster.settle(), "a node serves an empty store");
        require(node.runs(), "refused: the agent exits");
    }

    private void stop(ModelNode node, boolean acceptsOutage) {
        require(node.service == Service.FROZEN || node.fault == Fault.HTTP_HUNG, "a working node is stopped");
        require(acceptsOutage || cluster.work != Work.RUNNING, "refused: the lease is held");
        if (!acceptsOutage && !status.isUnresponsiveLeader(node.id)) {
            QuorumSafetyCheck.rejectionReason(status, node.id)
                    .ifPresent(reason -> require(false, "refused: " + reason));
        }
        node.service = Service.STOPPED;
        node.fault = Fault.NONE;
    }

    private void rebuild(ModelNode node) {
        require(node.power == Power.ON && node.fault != Fault.DISK_FULL, "refused: the host is unusable");
        require(!node.keepsData(), "intact data is discarded");
        MembershipRules.requireRebuildable(status, node.id);
        join(node);
    }

    private ModelNode join(ModelNode node) {
        node.become(Condition.HEALTHY);
        node.member = true;
        node.role = node.role == Role.SPARE ? Role.SPARE : Role.VOTER;
        return node;
    }

    private void remove(ModelNode node) {
        require(!node.keepsData(), "a node with intact data is removed");
        MembershipRules.requireRemovable(status, node.id);
        node.member = false;
    }

    private void recoverQuorum() {
        require(!cluster.canRegainQuorumWithoutLoss(), "writes may be lost although a quorum has its data");
        require(status.leader().isEmpty(), "refused: there is a leader");
        RecoveryRules rules = new RecoveryRules(
                cluster.members().stream().map(node -> node.id).toList(), id -> cluster.node(id).role == Role.VOTER);
        List<ModelNode> reachable = cluster.members().stream()
                .filter(node -> node.power == Power.ON && node.data != Data.NONE)
                .toList();
        for (ModelNode node : reachable) {
            if (node.data == Data.STANDALONE) {
                rules.addStandaloneData(node.id);
            } else {
                rules.addMemberData(node.id, node.data == Data.INTACT);
            }
        }
        ModelNode survivor = cluster.node(rules.selectSurvivor());
        require(
                survivor.data == Data.INTACT
                        && survivor.config == Config.MEMBER
                        && survivor.crash().isEmpty(),
                "refused: the survivor cannot start");
        if (survivor.role == Role.SPARE) {
            // The bootstrap node votes, so the new epoch gives its role to a former voter.
            cluster.members(Role.VOTER).stream().reduce((first, last) -> last).orElseThrow().role = Role.SPARE;
        }
        for (ModelNode node : cluster.nodes) {
            node.member = reachable.contains(node) && node.data != Data.STANDALONE;
            if (node.member) {
                join(node);
            } else {
                node.become(Condition.LOST); // a former member is no longer diagnosed
            }
        }
        survivor.role = Role.VOTER;
    }

    private void restore(Action action) {
        require(
                cluster.nodes.stream().noneMatch(ModelNode::keepsData),
                "a backup is restored although a node has the data");
        String without = action.command().replaceFirst(".*?( --without |$)", "");
        for (ModelNode node : cluster.nodes) {
            boolean used = action.kind() == ActionKind.RESTORE && !without.contains(node.id);
            require(!used || (node.power == Power.ON && node.config == Config.MEMBER), "refused: a host is unusable");
            join(node);
        }
    }

    /** A rolling restart needs every node. A rebuild needs a leader and its own node. */
    private void resume() {
        ModelNode target = cluster.work == Work.REBUILD ? cluster.last() : cluster.nodes.get(1);
        require(
                target.power == Power.ON
                        && target.config == Config.MEMBER
                        && target.crash().isEmpty(),
                "refused: the operation's node cannot start");
        if (cluster.work == Work.REBUILD) {
            require(cluster.leader().isPresent(), "refused: there is no leader");
            MembershipRules.requireRebuildable(status, target.id);
            join(target);
        } else {
            require(
                    target.service != Service.FROZEN
                            && target.fault != Fault.HTTP_HUNG
                            && target.fault != Fault.HTTP_BLOCKED,
                    "refused: the operation's node does not respond");
            target.fault = Fault.NONE;
            start(target);
            require(
                    cluster.nodes.stream().allMatch(node -> node.replicates() && node.responds()),
                    "refused: a node cannot be restarted safely");
        }
        cluster.work = Work.NONE;
        cluster.setAside = false;
    }

    private void abort() {
        require(
                cluster.work == Work.REBUILD && cluster.last().power == Power.ON,
                "refused: the data cannot be put back");
        cluster.last().data = Data.INTACT;
        cluster.last().guarded = false;
        cluster.last().service = Service.RESTARTING;
        cluster.work = Work.NONE;
        cluster.setAside = false;
    }

    private void abandon() {
        long withData = cluster.nodes.stream().filter(ModelNode::keepsData).count();
        require(
                !cluster.setAside || cluster.last().power == Power.LOST || withData != 1,
                "the data that was set aside is needed for quorum");
        cluster.work = Work.NONE;
        cluster.setAside = false;
    }
}
