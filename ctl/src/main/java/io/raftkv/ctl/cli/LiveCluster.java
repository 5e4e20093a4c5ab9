package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.node.DrainResponse;
import io.raftkv.api.node.RaftStats;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeProgress;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** The cluster of the context: its agents over HTTP, its machines through the hosts. */
final class LiveCluster implements Cluster {
    /** An agent that changes the membership waits up to a minute for the others. */
    static final Duration CHANGE_MAX = Duration.ofSeconds(75);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    private final Invocation invocation;

    LiveCluster(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public ClusterStatus status() {
        return invocation.survey().take();
    }

    @Override
    public Timeouts patience() {
        return Timeouts.of(invocation.givenTimeout());
    }

    @Override
    public ManagedNode node(String id) {
        return new LiveNode(id, invocation.context().node(id));
    }

    @Override
    public ManagedNode node(NodeEntry entry) {
        return new LiveNode(entry.id(), Optional.of(entry));
    }

    private AgentClient patientClient() {
        return invocation.patient(invocation.client());
    }

    @Override
    public void transfer(String toNode) {
        patientClient().transfer(Optional.of(toNode));
    }

    @Override
    public void admit(JoinRequest node) {
        patientClient().join(node);
    }

    @Override
    public void remove(String id) {
        patientClient().remove(new RemoveRequest(id, null));
    }

    @Override
    public List<String> whoDisagrees(String id, Optional<String> suffrage) {
        return status().members().stream()
                .filter(node -> node.isUp() && node.http() != null)
                .filter(node -> !says(node, id, suffrage))
                .map(NodeStatus::id)
                .toList();
    }

    private boolean says(NodeStatus asked, String id, Optional<String> suffrage) {
        try {
            NodesResponse told =
                    invocation.agentOf(asked).withTimeout(ANSWER_MAX).nodes();
            return told.nodes().stream()
                    .filter(node -> node.id().equals(id))
                    .map(NodeView::suffrage)
                    .findFirst()
                    .equals(suffrage);
        } catch (CtlException noAnswer) {
            return false;
        }
    }

    /** @param entry empty for one that only the others know */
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
            return entry.orElseThrow(() -> new CtlException(
                    ExitCode.REFUSED,
                    id + " is not in the inventory of context "
                            + invocation.context().name() + ", so its host cannot be reached",
                    "raftkvctl context add --help"));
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

        /** Ignores what this process already knows of the cluster: a moment ago it may have been in another epoch. */
        private AgentClient alone() {
            Context context = invocation.context();
            Context itself = Context.of(id, List.of(http())).withTls(context.tls());
            return AgentClient.of(
                    itself, invocation.givenOptions().token(context, invocation.environment()), ANSWER_MAX);
        }

        @Override
        public boolean isReady() {
            try (AgentClient agent = alone()) {
                return agent.isReady();
            }
        }

        @Override
        public Optional<NodeProgress> progress() {
            try (AgentClient agent = alone()) {
                agent.health();
                Optional<Long> epoch = agent.cluster().map(ClusterTag::epoch);
                return Optional.of(figures(agent)
                        .map(raft -> new NodeProgress(epoch, raft.appliedIndex(), raft.lastIndex()))
                        .orElse(new NodeProgress(epoch, 0, 0)));
            } catch (CtlException noAnswer) {
                return Optional.empty();
            }
        }

        /** Empty when it does not tell: also where {@code auth.public_stats} is off and the token has expired. */
        private static Optional<RaftStats> figures(AgentClient agent) {
            try {
                return Optional.of(agent.stats().raft());
            } catch (CtlException untold) {
                return Optional.empty();
            }
        }

        /** The agent answers when the drain is complete; meanwhile, a second request asks for its progress. */
        @Override
        public DrainResponse drain(Duration timeout, Consumer<DrainResponse> progress) {
            AgentClient agent = agent();
            Deadline deadline = Deadline.in(timeout);
            CompletableFuture<DrainResponse> answer = CompletableFuture.supplyAsync(
                    () -> agent.withTimeout(timeout).drain(), task -> DaemonThreads.start("drain", task));
            while (!answer.isDone() && !deadline.isOver()) {
                try {
                    progress.accept(agent.withTimeout(ANSWER_MAX).drained());
                } catch (CtlException notNow) {
                    // Only the answer counts.
                }
                deadline.pause(patience().look());
            }
            return answer.isDone()
                    ? join(answer)
                    : agent.withTimeout(ANSWER_MAX).drained();
        }

        @Override
        public void undrain() {
            agent().undrain();
        }
    }

    private static DrainResponse join(CompletableFuture<DrainResponse> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof CtlException known) {
                throw known;
            }
            throw e;
        }
    }
}
