package io.raftkv.ctl.cli;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.node.DrainResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.JoinWatcher;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeProgress;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.PlacementClient;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.service.config.JoinAddressEditor;
import io.raftkv.util.DaemonThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Implements {@link Cluster} for the current context, reaching agents over HTTP and machines through their host
 * connections.
 */
record LiveCluster(Invocation invocation) implements ConnectedCluster {
    /** Exceeds the one minute for which an agent waits for other nodes during a membership change. */
    static final Duration MEMBERSHIP_CHANGE_TIMEOUT = Duration.ofSeconds(75);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private static final int DRAIN_PROBE_FAILURES_MAX = 5;

    /** Allows for a TLS handshake and one request on a slow link. */
    private static final Duration CONNECT_TIMEOUT_MAX = Duration.ofSeconds(10);

    @Override
    public AgentClient client() {
        return invocation.client();
    }

    @Override
    public boolean hasToken() {
        return invocation.hasToken();
    }

    @Override
    public Duration requestTimeout() {
        return invocation.timeout();
    }

    @Override
    public HostConnector hosts() {
        return invocation.hosts();
    }

    @Override
    public NodeEntry entry(String id) {
        return invocation.node(id);
    }

    @Override
    public Output output() {
        return invocation.output();
    }

    @Override
    public ClusterStatus status() {
        return invocation.clusterProbe().collect();
    }

    @Override
    public Timeouts timeouts() {
        return Timeouts.of(invocation.explicitTimeout());
    }

    @Override
    public ManagedNode node(String id) {
        return new LiveNode(id, invocation.context().node(id));
    }

    @Override
    public ManagedNode node(NodeEntry entry) {
        return new LiveNode(entry.id(), Optional.of(entry));
    }

    private AgentClient membershipClient() {
        return invocation.withMembershipTimeout(invocation.client());
    }

    @Override
    public void transferLeadership(String toNode) {
        membershipClient().transfer(Optional.of(toNode));
        Placement placement = client().nodes().placement();
        if (placement != null && placement.leaderZone() != null) {
            new PlacementClient(invocation.client()).releaseLeader(); // a drain does not choose a permanent leader
        }
    }

    @Override
    public void admit(JoinRequest node) {
        membershipClient().join(node);
    }

    @Override
    public void startAndJoin(ManagedNode node, List<String> members, Consumer<String> listener) {
        NodeStarter.requireConfigured(node); // before the configuration is edited
        LiveNode live = (LiveNode) node;
        HostService service = live.service();
        boolean edited = new JoinAddressEditor(invocation.hosts(), live.entry()).pointAt(members);
        if (edited && !service.status().isDown() && live.progress().isEmpty()) {
            service.stop(timeouts().stop()); // the agent is still trying the old addresses
        }
        try (AgentClient agent = live.freshClient()) {
            new JoinWatcher(live.id(), timeouts(), agent.withTimeout(PROBE_TIMEOUT)::health)
                    .await(() -> NodeStarter.join(node, timeouts().start()), listener);
        }
    }

    @Override
    public void remove(String id) {
        invocation.hostRecords().recordRemoval(id, () -> membershipClient().remove(new RemoveRequest(id, null)));
    }

    @Override
    public List<String> disagreeingMembers(String id, Optional<String> suffrage) {
        return status().members().stream()
                .filter(node -> node.isUp() && node.http() != null)
                .filter(node -> !reportsSuffrage(node, id, suffrage))
                .map(NodeStatus::id)
                .toList();
    }

    private boolean reportsSuffrage(NodeStatus queried, String id, Optional<String> suffrage) {
        try {
            NodesResponse response =
                    invocation.agentOf(queried).withTimeout(PROBE_TIMEOUT).nodes();
            return response.nodes().stream()
                    .filter(node -> node.id().equals(id))
                    .map(NodeView::suffrage)
                    .findFirst()
                    .equals(suffrage);
        } catch (CtlException unreachable) {
            return false;
        }
    }

    /** A node of the live cluster. Its inventory entry is empty if only the other members know it. */
    private final class LiveNode implements ManagedNode {
        private final String id;
        private final Optional<NodeEntry> entry;

        LiveNode(String id, Optional<NodeEntry> entry) {
            this.id = id;
            this.entry = entry;
        }

        @Override
        public String id() {
            return id;
        }

        private NodeEntry entry() {
            return entry.orElseThrow(() -> CtlException.refused(
                    id + " is not in the inventory of context "
                            + invocation.context().name() + ", so its host cannot be reached",
                    ContextDrift.remedy(invocation.context().name())));
        }

        @Override
        public Path dataDirectory() {
            return entry().dataDirectory();
        }

        @Override
        public HostService service() {
            return invocation.hosts().service(entry());
        }

        @Override
        public String http() {
            return entry.map(NodeEntry::http)
                    .orElseGet(() -> status().require(id).http());
        }

        private AgentClient agent() {
            return invocation.client().at(http());
        }

        /** Returns a client without cached cluster state, because the epoch may have just changed. */
        private AgentClient freshClient() {
            Context context = invocation.context();
            Context nodeContext = Context.of(id, List.of(http())).withTls(context.tls());
            return AgentClient.of(
                    nodeContext,
                    invocation.globalOptions().token(context, invocation.environment()),
                    Collections.min(List.of(invocation.timeout(), CONNECT_TIMEOUT_MAX)));
        }

        @Override
        public boolean isReady() {
            try (AgentClient agent = freshClient()) {
                return agent.isReady();
            }
        }

        @Override
        public Optional<NodeProgress> progress() {
            try (AgentClient agent = freshClient()) {
                agent.health();
                Optional<Long> epoch = agent.cluster().map(ClusterTag::epoch);
                // The statistics are unavailable if auth.public_stats is off and the token has expired.
                return Optional.of(BestEffort.get(agent::stats)
                        .map(stats -> new NodeProgress(
                                epoch,
                                stats.raft().appliedIndex(),
                                stats.raft().lastIndex(),
                                stats.snapshot().lastSizeBytes()))
                        .orElse(new NodeProgress(epoch, 0, 0, 0)));
            } catch (CtlException unreachable) {
                return Optional.empty();
            }
        }

        /** Drains the node. The drain request blocks until completion, so separate requests poll its progress. */
        @Override
        public DrainResponse drain(Duration timeout, Consumer<DrainResponse> progress) {
            AgentClient agent = agent();
            Deadline deadline = Deadline.in(timeout);
            CompletableFuture<DrainResponse> response = CompletableFuture.supplyAsync(
                    () -> agent.withTimeout(timeout).drain(), task -> DaemonThreads.start("drain", task));
            int failedProbes = 0;
            while (!response.isDone() && !deadline.isExpired()) {
                try {
                    progress.accept(agent.withTimeout(PROBE_TIMEOUT).drainStatus());
                    failedProbes = 0;
                } catch (CtlException e) {
                    // A host that loses power does not close the connection of the drain request.
                    if (!(e instanceof AgentException) && ++failedProbes == DRAIN_PROBE_FAILURES_MAX) {
                        throw e;
                    }
                }
                deadline.pause(timeouts().pollInterval());
            }
            return response.isDone()
                    ? join(response)
                    : agent.withTimeout(PROBE_TIMEOUT).drainStatus();
        }

        @Override
        public void undrain() {
            agent().undrain();
        }
    }

    private static DrainResponse join(CompletableFuture<DrainResponse> response) {
        try {
            return response.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof CtlException known) {
                throw known;
            }
            throw e;
        }
    }
}
