package io.raftkv.ctl.service.diagnosis;

import static io.raftkv.ctl.base.remedy.ActionKind.CHECK_HOST;
import static io.raftkv.ctl.base.remedy.ActionKind.CHECK_NETWORK;
import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.LOGS;
import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;
import static io.raftkv.ctl.base.remedy.ActionKind.PROMOTE;
import static io.raftkv.ctl.base.remedy.ActionKind.REMOVE;
import static io.raftkv.ctl.base.remedy.ActionKind.REPAIR_HOST;
import static io.raftkv.ctl.base.remedy.ActionKind.RESTART;
import static io.raftkv.ctl.base.remedy.ActionKind.START;
import static io.raftkv.ctl.base.remedy.ActionKind.STOP;
import static io.raftkv.ctl.base.remedy.ActionKind.SYNC_CONTEXT;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.service.rolling.QuorumSafetyCheck;
import java.util.List;

/** Chooses the remedy for a node that does not respond, if no check of its host has found the reason. */
record NodeDownAdvice(Situation situation, DataLoss loss) {
    /** Returns the remedy, or {@code null} if there is none. */
    Remedy of(NodeStatus node) {
        ClusterStatus status = situation.status();
        boolean anyResponded = status.verdict() != ClusterVerdict.UNREACHABLE;
        if (node.hasRejectedProbe() || (!anyResponded && !node.hasId())) {
            return node.refusal() == null
                    ? MANUAL.instruct("check that the agent is running, and check --endpoints and --context")
                    : node.refusal().remedy().map(MANUAL::instruct).orElse(null);
        }
        // An agent whose join request is rejected is running, so starting it cannot help.
        if (RejoinAdvice.isRejectedJoin(node.refusal())) {
            return RejoinAdvice.of(node.id());
        }
        if (situation.isHostUnreachable(node)) {
            return unreachableHost(node);
        }
        // Under packet loss, a connection may succeed and then time out, as it does with a hung node.
        boolean silent =
                node.isHostSilent() || (node.hasTimedOut() && situation.access(node.id()) == HostAccess.UNREACHABLE);
        if (silent && situation.isReachedByMembers(node)) {
            return CHECK_NETWORK.instruct(
                    "other members still reach the node; check its host's load and the network path from this machine");
        }
        if (status.drift().outdatedMembers().contains(node.id())) {
            return ContextDrift.sync(status.name()).then(Remedy.DOCTOR);
        }
        return switch (situation.access(node.id())) {
            case NOT_CHECKED -> Remedy.DOCTOR;
            case NOT_CONFIGURED, FAILED, UNREACHABLE ->
                REPAIR_HOST.instruct(
                        node.isHung()
                                ? "check the node's host, and restart the hung node there"
                                : "check the agent's log on the node's host or in its container, fix the cause, and start the agent there");
            case AVAILABLE -> unresponsiveService(node, anyResponded);
        };
    }

    private Remedy unresponsiveService(NodeStatus node, boolean anyResponded) {
        String id = node.id();
        if (!node.isHung()) {
            return LOGS.on(id).comment("if the agent has started, check server.http_addr and the firewall");
        }
        ClusterStatus status = situation.status();
        if (!status.isUnresponsiveLeader(id)
                && QuorumSafetyCheck.rejectionReason(status, id).isPresent()) {
            Remedy restart = STOP.on(id, " --accept-outage")
                    .labeled("if the node is hung")
                    .then(START.on(id));
            return anyResponded
                    ? restart
                    : INSPECT.run("raftkvctl status --timeout 1m").then(restart);
        }
        // A restart needs a leader and is blocked by an interrupted operation. A stop only waits for a running one.
        boolean stops = situation.operations().stream().noneMatch(UnfinishedOperation::isRunning)
                && (!status.hasLeader() || !situation.operations().isEmpty());
        return (stops ? STOP.on(id).then(START.on(id)) : RESTART.on(id)).labeled("restart the hung node");
    }

    private Remedy unreachableHost(NodeStatus node) {
        boolean all = situation.isEveryHostUnreachable();
        Remedy check =
                CHECK_HOST.instruct(all ? "check the hosts and the network" : "check the node's host and the network");
        if (!situation.operations().isEmpty() || !node.hasId()) {
            return check;
        }
        if (situation.status().hasLeader()) {
            return check.orIfLost(List.of(node.id()), replacement(node));
        }
        List<String> lost = situation.unreachableHosts();
        Remedy remedy = loss.recovery(situation, lost)
                .map(recovery -> check.orIfLost(lost, recovery))
                .orElse(check);
        return all
                ? remedy.or(
                        "name the same hosts to finish an interrupted recovery; if the cluster already runs on other hosts: raftkvctl context sync NEW_NAME --host HOST")
                : remedy;
    }

    private Remedy replacement(NodeStatus node) {
        ClusterStatus status = situation.status();
        if (!node.isMember()) {
            return SYNC_CONTEXT.run(command("raftkvctl context set %s --remove-node %s", status.name(), node.id()));
        }
        Remedy remove = REMOVE.on(node.id());
        // With an even number of voters, the node's replacement has usually joined already, unless a swap is in
        // progress.
        boolean surplus = status.voters() % 2 == 0
                && status.placementOrDefault().unfinishedSwap().isEmpty();
        if (node.isVoter() ? surplus : !status.isSpare(node.id())) {
            return remove;
        }
        // The leader promotes a spare automatically, so the advice does not depend on whether it has done so yet.
        return status.standby()
                .filter(nonvoter -> node.isVoter() && !status.isSpare(nonvoter.id()))
                .map(nonvoter -> remove.then(PROMOTE.on(nonvoter.id())))
                .orElse(
                        situation.access(status.leader()) == HostAccess.NOT_CONFIGURED
                                ? remove.then(INSPECT.run("raftkvctl runbook show join")
                                        .labeled("add a node"))
                                : status.replacement(node.id()));
    }
}
