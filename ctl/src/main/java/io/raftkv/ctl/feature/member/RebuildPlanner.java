package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.JoinAddressEditor;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import io.raftkv.ctl.service.credentials.HostCredentials;
import io.raftkv.datadir.FileView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/** Plans {@code replace ID}, and checks before the irreversible removal that the node will be able to rejoin. */
record RebuildPlanner(Invocation invocation, ClusterStatus status, MemberChangePlanner members) {
    /** Plans the rejoin of a node on the same host, with the same ID and an empty data directory. */
    JoiningNode plan(String id) throws IOException {
        status.requireCurrentHost(id);
        NodeEntry entry = invocation.node(id);
        Optional<NodeStatus> member = status.member(id);
        member.ifPresent(each -> MemberChangePlanner.requireQuorum(status, each));
        member.ifPresent(each -> MemberChangePlanner.requireQuorumWhileStopped(status, each));
        ManagedNode node = invocation.cluster().node(entry);
        Optional<ServiceStatus> service = requireUsableHost(entry, node);
        if (service.isEmpty()) {
            return planReinstallation(entry);
        }
        boolean ran = service.get().state() == ServiceState.RUNNING;
        NodeStartupConfig next = NodeStartupConfig.of(invocation.cluster(), entry);
        if (isUnconfigured(node, next) || (member.isEmpty() && !hasCurrentCredentials(entry))) {
            return planReinstallation(entry);
        }
        requireCanRejoin(node, next);
        long bytes = MemberChangePlanner.usedBytes(node);
        String aside = MemberChangePlanner.setAsidePath(node).orElse(null);
        return new JoiningNode(
                MemberLocation.of(entry),
                address(next, entry, member),
                UUID.randomUUID().toString(),
                aside,
                ran,
                member.map(members::staysNonvoter).orElseGet(() -> members.returnsAsSpare(id)),
                true,
                bytes,
                null,
                aside != null && !MemberChangePlanner.hasData(node));
    }

    /**
     * Rejects a rebuild that would remove the node and then fail because of its host.
     *
     * @return the status of the node's service, or empty if no agent is installed
     */
    private Optional<ServiceStatus> requireUsableHost(NodeEntry entry, ManagedNode node) {
        String id = entry.id();
        String newHost = "; or, to use a new host: "
                + (status.member(id).isPresent()
                        ? command("raftkvctl replace %s NEW_ID HOST", id)
                        : "raftkvctl join NEW_ID HOST --install");
        if (members.reports(id, HealthProblem.DISK_STALLED)) {
            throw CtlException.refused(
                    id + " cannot be rebuilt on its host, because its disk is stalled", "repair the disk" + newHost);
        }
        if (status.node(id).filter(NodeStatus::isBelowDiskReserve).isPresent()) {
            throw CtlException.refused(
                    id + " cannot be rebuilt on its host, because its disk is full and a rebuild keeps the old data",
                    "free disk space" + newHost);
        }
        try {
            node.files().requireMounted(node.dataDirectory());
            ServiceStatus service = node.service().status();
            if (status.hasLeader()
                    && status.node(id).filter(NodeStatus::replicates).isEmpty()) {
                new HostPreflightChecks(invocation.hosts().host(entry))
                        .requireConnectivityTo(MemberChangePlanner.addresses(members.peers(Optional.of(id))));
            }
            return Optional.of(service);
        } catch (HostException e) {
            if (e.problem() == HostProblem.SERVICE_UNKNOWN
                    && !status.isUp(id)
                    && node.software().installed().isEmpty()) {
                return Optional.empty();
            }
            throw e.isUnreachable()
                    ? new HostException(e.problem(), e.getMessage(), e.remedy().orElse("check the host") + newHost)
                    : e;
        }
    }

    /** Returns whether the host has only the packaged configuration, with which the agent runs standalone. */
    private static boolean isUnconfigured(ManagedNode node, NodeStartupConfig next) {
        return next.isTrue("raft.enabled").equals(Optional.of(false))
                && node.software()
                        .settings(next.file()) // includes the service's environment
                        .flatMap(settings -> settings.value("raft.enabled"))
                        .equals(Optional.of("false"));
    }

    /** A former member may have been wiped, or still accept a JWT secret or a CA that the cluster has since retired. */
    private boolean hasCurrentCredentials(NodeEntry entry) {
        return members.peers(Optional.of(entry.id())).stream()
                .flatMap(peer -> invocation.context().node(peer.id()).stream())
                .limit(1)
                .allMatch(new HostCredentials(invocation.hosts(), entry)::match);
    }

    /** Sets up a reinstalled or half-installed host like a new host. */
    private JoiningNode planReinstallation(NodeEntry entry) throws IOException {
        String id = entry.id();
        Optional<NodeStatus> member = status.member(id);
        return members.planInstallation(
                entry,
                member.map(NodeStatus::address)
                        .orElseGet(() -> NewHostOptions.raftAddress(
                                Endpoint.parse(entry.http()).host())),
                member.map(members::staysNonvoter).orElseGet(() -> members.returnsAsSpare(id)),
                Optional.empty(),
                Optional.of(id));
    }

    /** Checks, before the irreversible removal, that the node will start, find the cluster and have space for its data. */
    private void requireCanRejoin(ManagedNode node, NodeStartupConfig next) throws IOException {
        String id = node.id();
        new JoinAddressEditor(invocation.hosts(), next.node())
                .requireCanJoin(
                        next,
                        members.peers(Optional.of(id)).stream()
                                .map(NodeStatus::http)
                                .toList(),
                        invocation.context().nodes());
        next.requireValid(invocation.cluster(), true);
        // The old data is kept, and the new copy needs at least as much space as the old state.
        FileView files = node.files().view();
        Path state = node.dataDirectory().resolve("state");
        new HostPreflightChecks(invocation.hosts().host(next.node()))
                .requireDiskSpace(
                        files.usableBytes(node.dataDirectory()),
                        files.exists(state) ? files.usedBytes(state) : 0,
                        status.diskReserveBytes(id));
    }

    /**
     * Returns the Raft address for the node's next start. Its configuration takes precedence over the cluster's record,
     * because the node may have moved.
     */
    static String address(NodeStartupConfig next, NodeEntry entry, Optional<NodeStatus> member) {
        String listenAddress = next.next().value("raft.raft_addr").orElse(":7000");
        return next.next()
                .value("raft.advertise_addr")
                .filter(text -> !text.isBlank())
                .or(() -> Optional.of(listenAddress).filter(text -> !MemberChangePlanner.isWildcard(text)))
                .or(() -> member.map(NodeStatus::address))
                .orElseGet(() -> Endpoint.parse(entry.http()).host() + MemberChangePlanner.port(listenAddress));
    }
}
