package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.REBUILD;
import static io.raftkv.ctl.base.remedy.ActionKind.STOP_SERVICE;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.cluster.OldAgentState;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.cluster.RemovedHost;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.Invocation;
import java.util.List;
import java.util.Optional;

/** Reports nodes that a quorum recovery declared lost and that are running again with their old data. */
final class FormerMemberCheck {
    private FormerMemberCheck() {}

    /** @param status the status of a cluster that has a leader */
    static List<DoctorFinding> of(Invocation invocation, ClusterStatus status) {
        List<RemovedHost> lost = RemovedHost.list(invocation.agentOf(status.require(status.leader())), status).stream()
                .filter(host -> host.record().lostInEpoch() != null)
                .toList();
        return Parallel.map(
                        lost,
                        host -> host.probe(invocation.context(), status, invocation.timeout())
                                .map(agent -> finding(invocation, host, agent)))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private static DoctorFinding finding(Invocation invocation, RemovedHost host, OldAgentState agent) {
        NodeEntry entry = invocation.context().node(host.id()).orElseGet(() -> host.entry(invocation.context()));
        String stop = invocation.context().nodes().stream().anyMatch(invocation.hosts()::isPlayground)
                ? command(
                        "raftkvctl playground kill %s --name %s",
                        host.id(), invocation.context().name())
                : invocation.hosts().manualCommand(entry, command("systemctl disable --now %s", entry.serviceName()));
        Remedy rejoin = REBUILD.on(host.id()).labeled("to add it back");
        boolean fenced = agent == OldAgentState.FENCED;
        return DoctorFinding.of(
                fenced ? FindingSeverity.WARNING : FindingSeverity.FAILURE,
                FindingCode.FORMER_MEMBER,
                host.id(),
                "was declared lost in a quorum recovery, but is running at " + entry.http() + " with its old data",
                fenced
                        ? "the node is fenced: it rejects client requests and does not vote. It may have writes that the recovered cluster lacks"
                        : "the node is not fenced: it may serve stale data, or form a second cluster with other lost nodes",
                fenced
                        ? rejoin.or("or, to retire it: " + stop)
                        : STOP_SERVICE.run(stop).labeled("stop it now").then(rejoin));
    }
}
