package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.cluster.ClusterProbe;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.HeldLease;
import io.raftkv.ctl.base.cluster.HostRecorder;
import io.raftkv.ctl.base.cluster.NodeAddressSelector;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NoContextSelectedException;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationStore;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.service.audit.CommandAuditRecorder;
import io.raftkv.ctl.service.audit.CommandAuditScope;
import io.raftkv.ctl.service.audit.UserAuditLog;
import io.raftkv.ctl.service.credentials.ContextTlsUpdater;
import io.raftkv.ctl.service.credentials.ExpiringCertificateRenewer;
import io.raftkv.ctl.service.credentials.LoginService;
import io.raftkv.ctl.service.credentials.NodeCertificateProvisioner;
import io.raftkv.ctl.service.credentials.SelectedContext;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.ctl.service.history.HistoryClient;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Holds the resources for one run of a command, such as its context, client and output. The context and connections are
 * created on first use. An invocation never switches to another context. A command that needs one continues in a
 * successor, such as {@link #withContext(String)}, which is closed with this invocation.
 */
public final class Invocation implements Closeable {
    private final ExtensionRegistry registry;
    private final GlobalOptions options;
    private final Map<String, String> environment;
    private final Output output;
    private final Deque<Runnable> closeActions = new ConcurrentLinkedDeque<>();
    private NodeAddressSelector addresses = new NodeAddressSelector();
    private Invocation successor;
    private String contextName;
    private Context context;
    private AgentClient client;
    private AgentClient leasedClient;
    private String operation;
    private String parentCommand;
    private boolean anyCluster;
    private boolean toleratesOtherCluster;
    private HostConnector hosts;
    private Duration timeoutOverride;
    private volatile ClusterStatus lastStatus;
    private Optional<ConfirmedPlan> uncheckedPlan = Optional.empty();
    private ChangeOptions changeOptions = new ChangeOptions();
    private boolean driftReported;
    private boolean contextIsUnstored;
    private boolean planned;
    private boolean changed;
    boolean reportsChanges;

    public Invocation(
            ExtensionRegistry registry, GlobalOptions options, Map<String, String> environment, Output output) {
        this.registry = registry;
        this.options = options;
        this.environment = environment;
        this.output = output;
    }

    /** Returns an invocation for a nested command, whose results are printed as progress output. */
    public Invocation nested() {
        Invocation nested = copy(options, output.toStderr());
        nested.contextName = contextName;
        nested.context = context;
        return nested;
    }

    private Invocation copy(GlobalOptions selected, Output to) {
        Invocation copy = new Invocation(registry, selected, environment, to);
        copy.parentCommand = parentCommand;
        copy.anyCluster = anyCluster;
        copy.toleratesOtherCluster = toleratesOtherCluster;
        copy.contextIsUnstored = contextIsUnstored;
        return copy;
    }

    /**
     * Runs a read-only command against the same cluster, reusing the host connections. May be called concurrently.
     *
     * @param timeout overrides the user's timeout
     */
    public void runReadOnly(LeafCommand command, Output to, Duration timeout) throws IOException {
        Invocation other = new Invocation(registry, options, environment, to);
        other.context = context();
        other.contextName = contextName;
        other.hosts = hosts();
        other.timeoutOverride = timeout;
        try {
            command.exitStatus(other);
        } finally {
            other.closeClient(); // keeps the shared host connections open
        }
    }

    public NestedCommands commands() {
        return registry.commands();
    }

    public Output output() {
        return output;
    }

    /** Prints the command's result. */
    public void print(CommandReport report) {
        output.print(reportsChanges ? report.withChanged(changed) : report);
    }

    /** Sets the field {@code changed} in the result of a {@link SetupCommand}. */
    public void setChanged(boolean changed) {
        this.changed = changed;
    }

    public void info(String line) {
        output.info(line);
    }

    public void warn(String line) {
        output.warn(line);
    }

    public void success(String line) {
        output.done(line);
    }

    public Map<String, String> environment() {
        return environment;
    }

    public GlobalOptions globalOptions() {
        return options;
    }

    public Context context() {
        if (context == null) {
            context = contextName == null ? options.context(environment) : options.reread(contextName, environment);
            contextName = context.name();
        }
        return context;
    }

    /**
     * Returns the context's cluster ID, which selects the backups in a shared repository. Also returns empty without a
     * context, because a machine that only stores backups needs none.
     */
    public Optional<String> pinnedCluster() {
        try {
            return context().clusterId();
        } catch (NoContextSelectedException noContext) {
            return Optional.empty();
        }
    }

    /** Returns a successor for the context that an operation belongs to, and rejects any other that was specified. */
    public Invocation withRequiredContext(String name) {
        return successor(options.requireContext(name, environment), hosts);
    }

    /** Returns a successor for a stored context, as if {@code --context} named it. */
    public Invocation withContext(String name) {
        return successor(options.withContext(name), hosts);
    }

    /** Returns a successor for a context that need not be stored. Its node IDs may refer to other hosts. */
    public Invocation withContext(Context unstored) {
        Invocation next = successor(options, null);
        next.contextName = unstored.name();
        next.context = unstored;
        next.contextIsUnstored = true;
        return next;
    }

    private Invocation successor(GlobalOptions selected, HostConnector sharedHosts) {
        closeClient();
        Invocation next = copy(selected, output);
        next.hosts = sharedHosts;
        next.reportsChanges = reportsChanges;
        next.changed = changed;
        next.changeOptions = changeOptions;
        last().successor = next;
        return next;
    }

    /** Returns the invocation in which the command has ended, for its audit record and the advice after a failure. */
    Invocation last() {
        return successor == null ? this : successor.last();
    }

    /** Discards the cached {@link #context} and {@link #client}, so that the same context is read again. */
    public void reloadContext() {
        closeClient();
        context = null;
    }

    private void closeClient() {
        if (client != null) {
            client.close();
        }
        client = null;
    }

    /**
     * Reads the context and its credentials again and replaces the {@link #client}, for long-running commands. If a
     * file is unusable, the previous settings remain.
     */
    public void reconnect() {
        learnClusterId();
        Context previous = context();
        AgentClient previousClient = client();
        addresses = new NodeAddressSelector();
        client = previousClient.withTimeout(timeout()); // the copy accepts a new epoch
        try {
            context = options.reread(contextName, environment);
            client = newClient();
            previousClient.close();
        } catch (CtlException e) {
            context = previous;
            output.verbose("the context was not reloaded: " + e.getMessage());
        }
    }

    /**
     * Disables the cluster ID check in {@link #client}, for commands that may replace the context's cluster or find a
     * different one at its endpoints.
     */
    public void allowAnyCluster() {
        if (!anyCluster) {
            closeClient();
        }
        anyCluster = true;
    }

    /**
     * Lets a diagnosis or a repair continue if only another cluster responds. A probe then reports that cluster's agents
     * as down instead of failing, and {@link #client} still refuses them.
     */
    public void tolerateOtherCluster() {
        toleratesOtherCluster = true;
    }

    /** Returns the cluster ID that the context pins or has learned. */
    public Optional<String> expectedCluster() {
        return ContextClusterId.of(this, contextIsUnstored).expected();
    }

    /** Returns the context with the cluster ID that its clients must check. */
    private Context checkedContext() {
        return context().withClusterId(anyCluster ? Optional.empty() : expectedCluster());
    }

    /** Makes the context belong to the cluster that this command has just created, restored or recovered. */
    public void adoptCluster() {
        allowAnyCluster();
        Optional.ofNullable(clusterProbe().collect().clusterId()).ifPresent(ContextClusterId.of(this, false)::replace);
    }

    /** Journals a command line with each subsequent operation. See {@link Operation#parentCommand}. */
    public void parentCommand(String commandLine) {
        parentCommand = commandLine;
    }

    Optional<String> parentCommand() {
        return Optional.ofNullable(parentCommand);
    }

    /** Associates this command with a journaled operation, whose ID the agents and audit logs record. */
    void operation(String id) {
        operation = id;
        if (client != null) {
            client = client.withHeader(AgentClient.OPERATION_HEADER, id);
        }
    }

    /**
     * Returns the implementation of a journaled operation's kind.
     *
     * @throws CtlException if the kind is unknown because a newer raftkvctl started the operation
     */
    public OperationKind<?> kindOf(Operation operation) {
        return findKind(operation)
                .orElseThrow(() -> CtlException.refused(
                        "operation " + operation.id() + " has the kind "
                                + operation.begun().kind() + ", which this version does not support",
                        "use the version that started it: " + operation.begun().program()));
    }

    Optional<OperationKind<?>> findKind(Operation operation) {
        return registry.kinds().apply(this).stream()
                .filter(kind -> kind.name().equals(operation.begun().kind()))
                .findFirst();
    }

    /** Returns a registered kind of operation, including its dependencies on other features. */
    public <T extends OperationKind<?>> T kind(Class<T> type) {
        return registry.kinds().apply(this).stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    CommandAuditRecorder audit(List<String> argv) {
        return new CommandAuditRecorder(
                UserAuditLog.of(environment), OperatorIdentity.of(environment), CtlVersion.text(), argv, output::warn);
    }

    /** Returns the context, cluster and operation known so far, for the audit log. Sends no requests. */
    CommandAuditScope auditScope() {
        return new CommandAuditScope(
                context == null ? options.contextName().orElse(null) : context.name(),
                client == null
                        ? null
                        : client.cluster().map(ClusterTag::toString).orElse(null),
                operation);
    }

    public ContextStore contextStore() {
        return options.contextStore(environment);
    }

    /** Returns a context as its file has it, without overrides. */
    public Optional<Context> storedContext(String name) {
        return contextStore().contexts().stream()
                .filter(stored -> stored.name().equals(name))
                .findFirst();
    }

    /** Returns this user's operation journals. */
    public OperationStore journals() {
        return OperationRunner.store(environment);
    }

    /** Returns the cluster's client, which uses the held lease, if any. Callers must not cache it across steps. */
    public AgentClient client() {
        if (client == null) {
            client = newClient();
        }
        return leasedClient == null ? client : leasedClient;
    }

    private AgentClient newClient() {
        OperatorIdentity self = OperatorIdentity.of(environment);
        AgentClient created = AgentClient.of(checkedContext(), options.tokenSource(context(), environment), timeout())
                .withHeader(AgentClient.OPERATOR_HEADER, self.user() + "@" + self.host());
        return operation == null ? created : created.withHeader(AgentClient.OPERATION_HEADER, operation);
    }

    /** Returns a client for one node, or the cluster's client if that node is the only one. */
    public AgentClient agentOf(ClusterStatus status, NodeStatus node) {
        return status.nodes().size() == 1 ? client() : agentOf(node);
    }

    /** Returns a client for one node, at an address that is reachable from this machine. */
    public AgentClient agentOf(NodeStatus node) {
        String configured = context().node(node.id()).map(NodeEntry::http).orElse(node.http());
        return client().at(addresses.choose(client(), node, configured));
    }

    /** Makes subsequent requests through {@link #client} carry this lease. */
    public void useLease(HeldLease lease) {
        leasedClient = lease.client();
    }

    public void clearLease() {
        leasedClient = null;
    }

    /** Returns a copy of the client with a timeout long enough for a membership change. */
    AgentClient withMembershipTimeout(AgentClient agents) {
        return agents.withTimeout(explicitTimeout().orElse(LiveCluster.MEMBERSHIP_CHANGE_TIMEOUT));
    }

    /**
     * Records that a plan, made from the latest probe, is about to be confirmed.
     *
     * @param changes the field {@code changed} in the result of a {@link SetupCommand}
     */
    void onPlanned(boolean changes) {
        uncheckedPlan = Optional.ofNullable(lastStatus).map(ConfirmedPlan::new);
        planned = true;
        changed |= changes;
    }

    /** Returns whether the command has established that there was nothing to change. */
    boolean changedNothing() {
        List<Invocation> chain =
                Stream.iterate(this, Objects::nonNull, each -> each.successor).toList();
        return chain.stream().anyMatch(each -> each.planned) && chain.stream().noneMatch(each -> each.changed);
    }

    public ChangeOptions changeOptions() {
        return changeOptions;
    }

    public void changeOptions(ChangeOptions given) {
        changeOptions = given;
    }

    public boolean isDryRun() {
        return changeOptions.dryRun();
    }

    /** Lets the confirmed plan run even if the members change. Only a plan that takes nothing away may do so. */
    public void skipPlanRecheck() {
        uncheckedPlan = Optional.empty();
    }

    /**
     * Compares the confirmed plan with the cluster, once, before its first change.
     *
     * @param leased whether the lease is held; a cluster that cannot grant one cannot change its members either
     */
    void recheckPlan(boolean leased) {
        Optional<ConfirmedPlan> plan = uncheckedPlan.filter(any -> leased);
        uncheckedPlan = Optional.empty();
        plan.ifPresent(confirmed -> confirmed.requireCurrent(cluster()));
    }

    /** Returns an invocation in which the command that has just been planned only prints its plan. */
    Invocation forNewPlan() {
        changeOptions.switchToDryRun();
        return nested();
    }

    /** Acquires the lease for a change without a journal, and verifies that the confirmed plan is still current. */
    public HeldLease takeLease(String description) {
        HeldLease lease = HeldLease.take(client(), description);
        try {
            recheckPlan(true);
        } catch (RuntimeException e) {
            lease.close();
            throw e;
        }
        return lease;
    }

    /**
     * Performs one membership change under its own lease.
     *
     * @param description the description shown to other operators
     */
    public <T> T changeMembers(String description, Function<AgentClient, T> change) {
        try (HeldLease lease = takeLease(description)) {
            return change.apply(withMembershipTimeout(lease.client()));
        }
    }

    /** Returns a node's inventory entry; see {@link NodeArgument#entry}. */
    public NodeEntry node(String id) {
        return NodeArgument.entry(context(), id);
    }

    public TlsDirectory tlsDirectory(String id) {
        return new TlsDirectory(hosts(), node(id));
    }

    /** Returns the cluster interface that procedures use. */
    public ConnectedCluster cluster() {
        return new LiveCluster(this);
    }

    /** Returns whether this command's requests carry a token. */
    public boolean hasToken() {
        return options.token(context(), environment).isPresent();
    }

    /**
     * Returns a client for the nodes' history.
     *
     * @param useHosts whether to read the files of nodes that are down
     */
    public HistoryClient history(ClusterStatus status, boolean useHosts) {
        return new HistoryClient(status, this::agentOf, context(), useHosts ? Optional.of(hosts()) : Optional.empty());
    }

    public SelectedContext selectedContext() {
        return new SelectedContext(this::checkedContext, this::contextStore, this::reloadContext);
    }

    public LoginService login() {
        return new LoginService(selectedContext(), cluster(), OperatorIdentity.of(environment));
    }

    public ContextTlsUpdater contextTls() {
        return new ContextTlsUpdater(selectedContext(), cluster());
    }

    public NodeCertificateProvisioner certificates() {
        return certificates(context().name());
    }

    /** Returns the CA and node certificates of a context that may not exist yet. */
    public NodeCertificateProvisioner certificates(String name) {
        return new NodeCertificateProvisioner(this::contextStore, hosts(), output, name);
    }

    public ClusterProbe clusterProbe() {
        return new ClusterProbe(client(), context(), timeout(), addresses, this::observe);
    }

    private void observe(ClusterStatus status) {
        lastStatus = status;
        if (!toleratesOtherCluster) {
            status.requireOwnCluster();
        }
    }

    /** Returns the result of the latest probe, and probes the cluster only if there was none. */
    public ClusterStatus latestStatus() {
        ClusterStatus status = lastStatus;
        return status != null ? status : clusterProbe().collect();
    }

    /** Returns the ID of the cluster at the endpoints. Sends a request only if none has been sent yet. */
    Optional<String> identifyCluster() {
        if (lastStatus == null && client().cluster().isEmpty()) {
            try {
                client().version();
            } catch (CtlException failed) {
                // An error response has the ID too, and the command's own request reports any other failure.
            }
        }
        return respondingClusterId();
    }

    private Optional<String> respondingClusterId() {
        ClusterStatus status = lastStatus;
        Optional<ClusterTag> tag = client == null ? Optional.empty() : client.cluster();
        if (tag.isPresent()) {
            return Optional.of(tag.get().clusterId());
        }
        return status == null ? Optional.empty() : Optional.ofNullable(status.clusterId());
    }

    /** Lets a context that has no cluster ID yet learn the ID of the cluster that has responded. */
    void learnClusterId() {
        if (context != null && !anyCluster) {
            respondingClusterId()
                    .ifPresent(
                            id -> ContextClusterId.of(this, contextIsUnstored).learn(id));
        }
    }

    /** Warns once if the latest probe found that the context is out of date. */
    public void warnIfContextOutdated() {
        ClusterStatus status = lastStatus;
        if (status != null && !driftReported) {
            status.drift()
                    .unknownTo(OperatorIdentity.of(environment()).account())
                    .describe(status.name())
                    .ifPresent(text -> {
                        driftReported = true;
                        output.warnUnlessQuiet(text + ". To update the context: " + ContextDrift.remedy(status.name()));
                    });
        }
    }

    /** Finds the members' certificates that are due for renewal. */
    public ExpiringCertificateRenewer expiringCertificates() {
        return ExpiringCertificateRenewer.of(
                certificates(), output, () -> context().nodes().isEmpty() ? List.of() : NodeArgument.members(this));
    }

    public HostRecorder hostRecords() {
        return new HostRecorder(cluster(), this::agentOf, OperatorIdentity.of(environment));
    }

    /** Returns the connections to the nodes' hosts and services. */
    public synchronized HostConnector hosts() {
        if (hosts == null) {
            hosts = new HostConnector(environment, registry.services());
        }
        return hosts;
    }

    /** Returns the effective timeout, which defaults to ten seconds. */
    public Duration timeout() {
        return timeoutOverride != null ? timeoutOverride : options.timeout(environment);
    }

    /** Returns the timeout that the user specified, if any. */
    public Optional<Duration> explicitTimeout() {
        return options.explicitTimeout(environment);
    }

    /** Returns the timeout that the user specified, or else the command's own default. */
    public Duration timeoutOr(Duration fallback) {
        return explicitTimeout().orElse(fallback);
    }

    /** Returns whether the user can be prompted interactively. */
    public boolean canPrompt() {
        return !options.noInput()
                && output.console().inTerminal()
                && output.console().errTerminal();
    }

    /** Registers an action that releases a resource. Actions run in reverse order and must not fail. */
    public void onClose(Runnable action) {
        closeActions.push(action);
    }

    @Override
    public void close() {
        closeActions.forEach(Runnable::run);
        if (successor == null) {
            learnClusterId();
        } else {
            successor.close();
        }
        if (client != null) {
            client.close();
        }
        if (hosts != null) {
            hosts.close();
        }
    }
}
