package io.raftkv.ctl.feature.restore.run;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.NodeFileAccess;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.point.RestorePreview;
import io.raftkv.ctl.feature.restore.point.RestoreSelection;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import io.raftkv.ctl.service.credentials.SecurityMode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A validated restore of one data directory or a whole cluster, ready to run.
 *
 * @param otherCluster the existing cluster's ID, if the backup is from a different cluster and all existing client data
 *     would be lost
 */
public record PreparedRestore(
        RestoreSelection selection,
        OperationRunner operations,
        RestoreOperation kind,
        Procedure procedure,
        String id,
        Optional<String> otherCluster,
        Closeable lock)
        implements Closeable {
    /**
     * Inspects the archives and the destination. Changes nothing, but locks the repository against deletions until
     * {@link #close}.
     *
     * @param verify whether to read every byte up front, even if a manifest suffices for the plan; the restore itself
     *     always verifies. For a remote repository, the catalog suffices
     */
    public static PreparedRestore prepare(Invocation invocation, RestoreOptions options, boolean verify)
            throws IOException {
        invocation.allowAnyCluster();
        ClusterStatus status = invocation.clusterProbe().collect();
        RestoreNodeSelector selector = new RestoreNodeSelector(invocation, status);
        NodeGroup nodes = options.dataDirectory() == null ? selector.select(options.nodes()) : null;
        if (nodes == null) {
            requireNotRunning(invocation, options.dataDirectory());
        }

        RestoreSelection selection =
                RestoreSelection.of(invocation, options.point(), Optional.ofNullable(status.clusterId()));
        Closeable lock = selection.lock(invocation);
        try {
            RestorePreview subject = selection.preview(invocation, verify);
            return prepare(invocation, options, nodes, selector, status, selection, subject, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static PreparedRestore prepare(
            Invocation invocation,
            RestoreOptions options,
            NodeGroup nodes,
            RestoreNodeSelector selector,
            ClusterStatus status,
            RestoreSelection selection,
            RestorePreview subject,
            Closeable lock)
            throws IOException {
        Optional<HistoryPoint> overwritten = nodes == null
                ? ReplacedCluster.historyIn(options.dataDirectory())
                : Optional.ofNullable(status.leader()).flatMap(leader -> LiveHistory.find(invocation));
        String source = subject.point().clusterId();
        // A restore of the context's own cluster is a repair, which does not change how the cluster is secured.
        boolean exposes = selector.unsecured
                && !options.acceptsUnsecured()
                && !source.equals(status.clusterId())
                && !invocation.expectedCluster().equals(Optional.of(source));
        if (exposes) {
            SecuredBackupCheck.requireNoTls(selection.backedUpMembers());
        }
        RestoreParameters parameters = RestoreParameters.of(
                selection,
                subject,
                options.newClusterId(),
                nodes == null ? null : invocation.context().name(),
                nodes == null
                        ? List.of(destination(null, NodeFileAccess.LOCAL, options.dataDirectory(), false))
                        : destinations(invocation, nodes),
                overwritten.filter(
                        point -> point.clusterId().equals(subject.point().clusterId())),
                selector.bootstrapConfig,
                exposes);
        OperationRunner operationRunner = new OperationRunner(invocation);
        String id = operationRunner.store().newId();
        RestoreSpaceCheck.requireOnAll(invocation, parameters, id, subject.cost());
        RestoreOperation kind = new RestoreOperation(invocation);
        kind.unverifiableReason(parameters)
                .ifPresent(reason -> invocation.warn(
                        "the archive is verified, but the restored keys are neither counted nor hashed: " + reason));
        ReplacedCluster replaced = nodes == null
                ? ReplacedCluster.ofDirectory(parameters, status, subject)
                : ReplacedCluster.of(invocation, nodes, status, subject);
        List<String> notes = new ArrayList<>(replaced.notes());
        notes.addAll(selection.notes());
        notes.add(subject.cost().describe());
        if (nodes != null) {
            notes.add(FinalBackup.describe(invocation, parameters, overwritten, id));
        }
        notes.add(
                selector.unsecured
                        ? TokenPreserver.UNSECURED
                        : new TokenPreserver(invocation, nodes, parameters).consequence());
        // If no node responds, these may be new machines while the source cluster is still running.
        if (parameters.newCluster().isEmpty() && !source.equals(status.clusterId())) {
            notes.add("if the backup's source cluster, " + source
                    + ", is still running elsewhere, add --new-cluster-id so that both clusters can run;"
                    + " otherwise the restored nodes will refuse to start");
        }
        return new PreparedRestore(
                selection,
                operationRunner,
                kind,
                kind.procedure(parameters, id, subject.verified(), notes),
                id,
                replaced.other(),
                lock);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    private static List<RestoreDestination> destinations(Invocation invocation, NodeGroup nodes) throws IOException {
        List<RestoreDestination> destinations = new ArrayList<>();
        for (ManagedNode node : nodes.all()) {
            boolean running = !node.service().status().isDown();
            destinations.add(destination(node.id(), node.files(), node.dataDirectory(), running)
                    .withHostState(invocation));
        }
        return destinations;
    }

    public static RestoreDestination destination(String node, NodeFileAccess files, Path data, boolean running)
            throws IOException {
        Optional<Path> aside = files.setAsidePath(data);
        return new RestoreDestination(
                node, data.toString(), aside.map(Path::toString).orElse(null), running);
    }

    /**
     * Fails early if a running node uses the directory. The directory lock is the authoritative check, but this one
     * precedes the slow verification and names the node.
     */
    private static void requireNotRunning(Invocation invocation, Path directory) {
        for (NodeEntry node : invocation.context().nodes()) {
            boolean same = node.isLocal()
                    && node.dataDir()
                            .map(Path::toAbsolutePath)
                            .filter(directory::equals)
                            .isPresent();
            if (same && responds(invocation, node)) {
                throw new CtlException(
                        ExitCode.LOCKED, node.id() + " is running and uses " + directory, "stop that agent first");
            }
        }
    }

    private static boolean responds(Invocation invocation, NodeEntry node) {
        try {
            return node.id().equals(invocation.client().at(node.http()).health().nodeId());
        } catch (CtlException e) {
            return false;
        }
    }

    public Plan plan() {
        return Plan.of(procedure);
    }

    public CommandReport run() throws IOException {
        selection.fetch();
        Operation done = operations.execute(kind, procedure, id);
        return kind.conclude(done);
    }

    /**
     * Selects the nodes to restore and checks, without changing anything, that they can start afterward. Checks their
     * hosts, their configurations, and any members that would keep running alongside them.
     */
    static final class RestoreNodeSelector {
        private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

        private final Invocation invocation;
        private final Context context;

        private final ClusterStatus status;
        private final ContextDrift drift;

        /** Whether a selected node is configured to serve clients without a token. */
        private boolean unsecured;

        /** See {@link RestoreParameters#bootstrapConfig}. */
        private Optional<String> bootstrapConfig = Optional.empty();

        RestoreNodeSelector(Invocation invocation, ClusterStatus status) {
            this.status = status;
            this.drift = status.drift();
            this.invocation = invocation;
            this.context = invocation.context();
        }

        /**
         * Selects and validates the nodes.
         *
         * @return the nodes, with the bootstrap node first
         * @throws CtlException with a remedy, if the restore would fail
         */
        NodeGroup select(RestoreNodeOptions selection) {
            if (context.nodes().isEmpty()) {
                throw CtlException.usage(
                        "the inventory of '" + context.name() + "' has no nodes, so they cannot be stopped and started",
                        command("raftkvctl context add %s --replace --node id=ID,http=URL,ssh=HOST", context.name())
                                + "; or, for a stopped node on this machine: --data-dir DIR");
            }
            selection.without().forEach(id -> NodeArgument.entry(context, id));
            List<NodeEntry> chosen = selection.node() != null
                    ? List.of(NodeArgument.entry(context, selection.node()))
                    : context.nodes().stream()
                            .filter(node -> !selection.without().contains(node.id())
                                    && !drift.isRemoved(node.id())
                                    && !isRetired(node))
                            .toList();
            if (chosen.isEmpty()) {
                throw CtlException.usage("there would be no node left to restore");
            }
            chosen.stream()
                    .flatMap(node -> status.node(node.id()).stream())
                    .forEach(node ->
                            node.requireResponsiveDisk(command("power off the host and add --without %s", node.id())));
            requireReachable(chosen);
            drift.missing().forEach(this::requireDown);
            context.nodes().stream()
                    .filter(node -> !chosen.contains(node) && !drift.isRemoved(node.id()))
                    .forEach(other -> requireNotLiveMember(other, chosen));
            Map<String, NodeStartupConfig> settings = new LinkedHashMap<>();
            chosen.forEach(node -> settings.put(node.id(), NodeStartupConfig.of(invocation.cluster(), node)));
            List<String> order = BootstrapNodeSelector.order(candidates(List.copyOf(settings.values())));
            NodeGroup.requireCanJoin(
                    invocation,
                    settings.get(order.get(0)).node(),
                    order.stream().skip(1).map(settings::get).toList());
            return NodeGroup.of(invocation, order);
        }

        /**
         * Recognizes a removed node without the cluster's removal records, which an outage hides and a restore can revert. No
         * agent lists such a node as a member, and its service is stopped and disabled while other nodes' services are enabled.
         */
        private boolean isRetired(NodeEntry node) {
            if (status.member(node.id()).isPresent()) {
                return false;
            }
            HostService service = invocation.hosts().service(node);
            boolean retired;
            try {
                retired = !service.startsAtBoot()
                        && service.status().isDown()
                        && service.startGuard()
                                .filter(guard -> guard.purpose() == StartGuard.Purpose.RECOVERY)
                                .isEmpty()
                        && context.nodes().stream().anyMatch(this::isKnownToStartAtBoot);
            } catch (HostException unknown) {
                return false; // requireReachable reports the problem
            }
            if (retired) {
                invocation.warn(node.id()
                        + " is treated as removed and is not restored, because its service is disabled; to include it: "
                        + invocation.hosts().manualCommand(node, command("systemctl enable %s", node.serviceName())));
            }
            return retired;
        }

        private boolean isKnownToStartAtBoot(NodeEntry node) {
            try {
                return invocation.hosts().service(node).startsAtBoot();
            } catch (HostException unknown) {
                return false;
            }
        }

        private void requireReachable(List<NodeEntry> chosen) {
            List<String> lost = new ArrayList<>();
            HostException first = null;
            for (NodeEntry node : chosen) {
                try {
                    invocation.hosts().service(node).status();
                } catch (HostException e) {
                    if (node.ssh().isEmpty()) {
                        throw notManageable(node, e);
                    }
                    if (e.problem() == HostProblem.SERVICE_UNKNOWN) {
                        throw new HostException(
                                e.problem(),
                                e.getMessage(),
                                BootstrapNodeSelector.NEW_HOSTS
                                        + command("; if the node was removed, add --without %s", node.id())
                                        + e.remedy()
                                                .map(other -> "; otherwise " + other)
                                                .orElse(""));
                    }
                    if (!e.isUnreachable()) {
                        throw e;
                    }
                    lost.add(node.id());
                    first = first == null ? e : first;
                }
            }
            if (first != null) {
                throw new CtlException(
                        ExitCode.UNREACHABLE,
                        first.getMessage() + "; nothing was changed",
                        lost.size() == chosen.size()
                                ? first.remedy().orElse(null)
                                : "make the host reachable first, or restore only the other nodes:"
                                        + RestoreAdvice.without(lost),
                        first);
            }
        }

        /** Builds the error for a node without an SSH host, which may be an omission in the inventory. */
        private CtlException notManageable(NodeEntry node, HostException cause) {
            return new CtlException(
                    ExitCode.USAGE,
                    node.id() + " cannot be stopped and started: " + cause.getMessage(),
                    "if it runs on another machine: "
                            + command("raftkvctl context set %s --node id=%s,ssh=HOST", context.name(), node.id())
                            + ". For a stopped node on this machine: --data-dir DIR",
                    cause);
        }

        /** Rejects a running member that the inventory lacks. A member that is down is left out, as with {@code --without}. */
        private void requireDown(String member) {
            String sync = ContextDrift.remedy(context.name());
            if (status.node(member).filter(NodeStatus::isUp).isPresent()) {
                throw CtlException.refused(
                        "the member " + member
                                + " is running, but is not in the inventory, so it would keep serving the old data; nothing was changed",
                        sync + "\nor stop its agent");
            }
            invocation.warn(
                    member + " is down and not in the inventory, so it is not restored; to include it: " + sync);
        }

        /** Rejects excluding a live member, which would keep serving the old data alongside the restored nodes. */
        private void requireNotLiveMember(NodeEntry other, List<NodeEntry> chosen) {
            List<String> members;
            try {
                members = invocation.client().at(other.http()).withTimeout(RESPONSE_TIMEOUT).nodes().nodes().stream()
                        .map(member -> member.id())
                        .toList();
            } catch (CtlException unreachable) {
                return;
            }
            chosen.stream()
                    .filter(node -> members.contains(node.id()))
                    .findFirst()
                    .ifPresent(node -> {
                        throw CtlException.refused(
                                other.id() + " is running and has " + node.id()
                                        + " as a member: if you restore only one of them, there will be two clusters",
                                "to restore the whole cluster, include " + other.id() + ". If only the data of "
                                        + node.id() + " is lost, the other nodes still have it: "
                                        + command("raftkvctl replace %s", node.id()));
                    });
        }

        /** Returns the nodes' settings. If no node would bootstrap, the restore reconfigures the first node. */
        private List<BootstrapCandidate> candidates(List<NodeStartupConfig> chosen) {
            List<BootstrapCandidate> candidates =
                    new ArrayList<>(chosen.stream().map(this::candidate).toList());
            if (candidates.stream()
                            .noneMatch(node ->
                                    node.bootstraps() || node.bootstrap().isEmpty())
                    && readsBootstrapFromFile(chosen.get(0).node())) {
                BootstrapCandidate first = candidates.get(0);
                bootstrapConfig = Optional.of(first.joiner().file());
                candidates.set(0, new BootstrapCandidate(first.joiner(), first.raftEnabled(), Optional.of(true)));
            }
            return candidates;
        }

        private boolean readsBootstrapFromFile(NodeEntry node) {
            try {
                ConfigResponse running = invocation
                        .client()
                        .at(node.http())
                        .withTimeout(RESPONSE_TIMEOUT)
                        .config();
                return running.file() != null
                        && running.settings().stream()
                                .filter(setting -> setting.key().equals(EnableBootstrapStep.KEY))
                                .noneMatch(
                                        setting -> Set.of("environment", "flag").contains(setting.source()));
            } catch (CtlException down) {
                return true; // only the file is known for a stopped node
            }
        }

        private BootstrapCandidate candidate(NodeStartupConfig described) {
            NodeEntry node = described.node();
            described
                    .next()
                    .value("storage.data_dir")
                    .map(Path::of)
                    .filter(directory -> !directory.equals(node.dataDirectory()))
                    .ifPresent(directory -> {
                        throw CtlException.refused(
                                node.id() + " keeps its data in " + directory + ", but the inventory says "
                                        + node.dataDirectory(),
                                command(
                                        "raftkvctl context set %s --node id=%s,data_dir=%s",
                                        context.name(), node.id(), directory));
                    });
            unsecured |= !described.isTrue("auth.enabled").orElseGet(invocation::hasToken)
                    || described.next().value(SecurityMode.ANONYMOUS).equals(Optional.of("admin"));
            return new BootstrapCandidate(
                    described.joiner(), described.isTrue("raft.enabled"), described.isTrue("raft.bootstrap"));
        }
    }
}
