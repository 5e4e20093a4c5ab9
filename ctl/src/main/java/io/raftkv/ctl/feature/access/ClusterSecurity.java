package io.raftkv.ctl.feature.access;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationConflicts;
import io.raftkv.ctl.service.credentials.SecurityMode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The effective security configuration of a cluster's reachable members.
 *
 * @param invocation the invocation that a change must use, because its context lists the members' hosts
 * @param silent the IDs of the unreachable members
 */
record ClusterSecurity(Invocation invocation, ClusterStatus status, List<MemberSecurity> members, List<String> silent) {

    static ClusterSecurity fetch(Invocation invocation) {
        invocation.client().nodes(); // throws with the cause if no node responds
        ClusterStatus status = invocation.clusterProbe().collectWithRetry();
        Context context = invocation.context();
        List<NodeStatus> running =
                status.members().stream().filter(NodeStatus::isUp).toList();
        List<MemberSecurity> members = Parallel.map(running, node -> {
            String url = context.node(node.id()).map(NodeEntry::http).orElse(node.http());
            AgentClient agent = invocation.client().at(url);
            return new MemberSecurity(node.id(), node.version(), agent, agent.config());
        });
        List<String> silent = status.members().stream()
                .filter(node -> !node.isUp())
                .map(NodeStatus::id)
                .toList();
        return new ClusterSecurity(invocation, status, members, silent);
    }

    /**
     * Fetches the configuration and checks that the cluster is ready for rolling restarts.
     *
     * @throws CtlException unless every member responds and has a host in the context
     */
    static ClusterSecurity fetchForChange(Invocation invocation) throws IOException {
        new OperationConflicts(invocation)
                .requireNoneOfThisUser("context " + invocation.context().name());
        ClusterSecurity cluster = fetch(invocation);
        if (!cluster.silent.isEmpty()) {
            String node = cluster.silent.get(0);
            throw CtlException.refused(
                    node + " is unreachable, and would be cut off if the other nodes were changed without it",
                    command("raftkvctl doctor; if the node is permanently lost: raftkvctl remove %s", node));
        }
        return cluster.requireHosts();
    }

    /**
     * Checks that the context lists every member's host. A single local node needs no context yet, because
     * {@link #storeContext} creates one.
     */
    private ClusterSecurity requireHosts() {
        Context context = invocation.context();
        if (!context.name().equals(Context.LOCAL.name())
                || invocation.storedContext(context.name()).isPresent()) {
            if (!invocation.selectedContext().stored().endpoints().equals(context.endpoints())) {
                throw CtlException.usage(
                        "this command updates the endpoints of context " + context.name()
                                + ", so they cannot be overridden",
                        "omit --endpoints and unset RAFTKVCTL_ENDPOINTS");
            }
        }
        if (members.size() == 1 && context.nodes().isEmpty()) {
            boolean sudo = !OperatorIdentity.of(invocation.environment()).user().equals("root");
            NodeEntry localNode = new NodeEntry(
                    members.get(0).id(),
                    context.endpoints().get(0),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    sudo);
            if (localNode.isLocal()) {
                return fetch(invocation.withContext(context.withNodes(List.of(localNode))));
            }
        }
        entries();
        return this;
    }

    /** Saves a single node's host in the context, so that an operation can be resumed and a token can be stored. */
    void storeContext() {
        Context context = invocation.context();
        Optional<Context> stored = invocation.storedContext(context.name());
        if (stored.isEmpty() || stored.get().nodes().isEmpty()) {
            Context withHost = stored.orElse(context).withNodes(context.nodes());
            invocation.contextStore().writable().with(withHost).save();
        }
    }

    String name() {
        return invocation.context().name();
    }

    /** Returns the text of each member's {@code raftkv.env}. */
    List<String> secretFiles() {
        return Parallel.map(entries(), node -> new ServiceEnvFile(invocation.hosts(), node).text());
    }

    List<NodeEntry> entries() {
        return members.stream().map(member -> invocation.node(member.id())).toList();
    }

    List<String> ids() {
        return members.stream().map(MemberSecurity::id).toList();
    }

    List<SecurityMode> securityModes() {
        return members.stream().map(MemberSecurity::securityMode).toList();
    }
}
