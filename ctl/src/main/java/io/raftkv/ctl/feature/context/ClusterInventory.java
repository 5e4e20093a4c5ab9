package io.raftkv.ctl.feature.context;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.RequestSender;
import io.raftkv.ctl.base.cluster.ClusterOperationRecords;
import io.raftkv.ctl.base.cluster.ClusterProbe;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.HostRecord;
import io.raftkv.ctl.base.cluster.HostRecordClient;
import io.raftkv.ctl.base.cluster.NodeAddressSelector;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.RemovedHost;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationAdvice;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A cluster's members and host records, as its leader reports them.
 *
 * @param records empty if the caller is not an administrator
 * @param inUse the removed nodes' hosts that an unfinished operation still needs
 */
record ClusterInventory(
        ClusterStatus status,
        HostRecordClient leader,
        Optional<SortedMap<String, ClusterRecord<HostRecord>>> records,
        List<RemovedHost> inUse) {
    /** @throws CtlException if there is no leader, because another node's member list may be incomplete */
    static ClusterInventory fetch(Invocation invocation, AgentClient client, Context context) {
        NodeAddressSelector addresses = new NodeAddressSelector();
        ClusterStatus status = new ClusterProbe(
                        client, context, invocation.timeout(), addresses, ClusterStatus::requireOwnCluster)
                .collectWithRetry();
        if (status.verdict() == ClusterVerdict.UNREACHABLE) {
            NodeStatus first = status.nodes().get(0);
            throw new CtlException(
                    ExitCode.UNHEALTHY,
                    "no node of " + context.name() + " is reachable: " + String.join("; ", first.reasons()),
                    Optional.ofNullable(first.refusal())
                            .filter(RequestSender::isCertificateRejected)
                            .flatMap(CtlException::remedy)
                            .orElse("specify a running member: --endpoints URL"));
        }
        if (!status.hasLeader()) {
            throw new CtlException(
                    ExitCode.NO_LEADER,
                    context.name() + " has no reachable leader, so its membership cannot be verified",
                    "try again when there is a leader, or specify the nodes yourself: raftkvctl runbook show hosts");
        }
        NodeStatus node = status.require(status.leader());
        HostRecordClient leader = new HostRecordClient(client.at(addresses.choose(client, node, node.http())));
        Optional<SortedMap<String, ClusterRecord<HostRecord>>> records = leader.list();
        return new ClusterInventory(
                status,
                leader,
                records,
                records.isPresent() ? hostsInUse(invocation, leader.client(), status) : List.of());
    }

    private static List<RemovedHost> hostsInUse(Invocation invocation, AgentClient leader, ClusterStatus status) {
        List<String> ids = new ClusterOperationRecords(leader)
                .list().stream()
                        .filter(operation -> operation.ended().isEmpty())
                        .flatMap(operation -> new OperationAdvice(invocation).formerMembersInUse(operation).stream())
                        .toList();
        return RemovedHost.list(leader, status).stream()
                .filter(host -> ids.contains(host.id()))
                .toList();
    }

    /** Returns the member's record, unless the record describes an earlier node with the same ID. */
    Optional<ClusterRecord<HostRecord>> recordOf(NodeStatus member) {
        return records.map(all -> all.get(member.id()))
                .filter(record -> member.address().equals(record.value().address()));
    }
}
