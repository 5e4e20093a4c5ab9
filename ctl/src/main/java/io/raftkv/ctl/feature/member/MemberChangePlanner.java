package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.AgentVersions;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.PlacementClient;
import io.raftkv.ctl.base.cluster.RemovedHost;
import io.raftkv.ctl.base.cluster.ZoneTolerance;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentBinaryReport;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.host.DataIdentity;
import io.raftkv.ctl.base.host.ExitLogReader;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.ctl.service.config.ListenAddresses;
import io.raftkv.ctl.service.credentials.HostCredentials;
import io.raftkv.ctl.service.credentials.JoiningNodeCertificateIssuer;
import io.raftkv.datadir.DataLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** Plans a membership change by inspecting the cluster and the hosts that join or leave. */
record MemberChangePlanner(Invocation invocation, ClusterStatus status) {
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    /** Collects the status. Waits briefly for an election if the leader has failed and the other voters have quorum. */
    static ClusterStatus statusAfterElection(Invocation invocation) {
        Duration timeout = invocation.timeoutOr(ELECTION_TIMEOUT);
        return invocation
                .cluster()
                .awaitStatus(timeout, now -> now.hasWorkingLeader() || now.voters() == 0 || now.tolerates() < 0);
    }

    /** @throws CtlException if there is no such member; the error lists the existing members */
    static NodeStatus member(ClusterStatus status, String id) {
        return status.member(id)
                .orElseThrow(() -> CtlException.notFound(
                        "there is no member '" + id + "'", "members are " + String.join(", ", status.memberIds())));
    }

    /**
     * Checks that the cluster keeps quorum without the node. The agents also check this, but checking here reports the
     * problem before the prompt and under --dry-run.
     */
    static void requireQuorum(ClusterStatus status, NodeStatus node) {
        if (!node.isVoter()) {
            return;
        }
        String id = node.id();
        Quorum remaining = new Quorum(status.voters() - 1);
        if (remaining.voters() == 0) {
            throw CtlException.refused(
                    id + " is the last voter and cannot be removed",
                    "add another voter first: raftkvctl runbook show join");
        }
        long reachable = status.others(id, NodeStatus::isAnsweringVoter);
        if (!remaining.isReachedBy(reachable)) {
            List<String> unreachable = status.nodes().stream()
                    .filter(each -> each.isVoter() && !each.isAnsweringVoter())
                    .map(NodeStatus::id)
                    .filter(each -> !each.equals(id))
                    .toList();
            throw CtlException.refused(
                    "without " + id + " the cluster would lose quorum: " + remaining.majority() + " of the "
                            + remaining.voters() + " remaining voters must be reachable from the leader, and only "
                            + reachable + (reachable == 1 ? " is" : " are"),
                    "bring back " + String.join(", ", unreachable) + ", or remove "
                            + (unreachable.size() == 1 ? "it" : "one of them") + " first");
        }
    }

    /** Describes how adding or removing a voter affects quorum, for display in a plan. */
    static String describeQuorumChange(ClusterStatus status, int delta) {
        Quorum before = new Quorum(status.voters());
        Quorum after = new Quorum(status.voters() + delta);
        return "voters " + before.voters() + " → " + after.voters() + ", quorum " + before.majority() + " → "
                + after.majority() + ", tolerated failures " + before.faultTolerance() + " → " + after.faultTolerance()
                + after.evenCountWarning().map(warning -> " (" + warning + ")").orElse("");
    }

    /** A running member with a reachable host, whose setup is copied to the new node. */
    private record TemplateNode(NodeEntry entry, NodeStatus node, String file, String text, ConfigFile configuration) {
        String value(String key) {
            return configuration.value(key).orElse("");
        }
    }

    /**
     * Plans the join of a new host and runs all preflight checks. The only side effect is that the binary is copied to
     * the host.
     *
     * @param entry the future inventory entry, except for the data directory
     * @param address the node's Raft address
     * @param agent the package to install, or empty to copy the binary that the cluster runs
     * @param replaced the ID of the member that the new node replaces
     */
    JoiningNode planJoin(
            NodeEntry entry, String address, boolean nonvoter, Optional<AgentPackage> agent, Optional<String> replaced)
            throws IOException {
        Optional<NodeStatus> existing = status.member(entry.id());
        return existing.isPresent()
                ? planCompletion(existing.get(), entry, address, nonvoter, replaced)
                : planInstallation(entry, address, nonvoter, agent, replaced);
    }

    /** Like {@link #planJoin}, but a member with the entry's ID is removed and added again, because its host was reinstalled. */
    JoiningNode planInstallation(
            NodeEntry entry, String address, boolean nonvoter, Optional<AgentPackage> agent, Optional<String> replaced)
            throws IOException {
        boolean member = status.member(entry.id()).isPresent();
        List<NodeStatus> peers = peers(replaced);
        TemplateNode template = template(peers);
        NodeEntry complete = complete(entry, template.entry());
        List<ConfigEdit> edits = edits(complete, address, template, replaced);
        ConfigEdit.apply("the configuration of " + complete.id(), template.text(), edits);
        Host host = invocation.hosts().host(complete);
        Host templateHost = invocation.hosts().host(template.entry());
        ManagedNode node = invocation.cluster().node(complete);
        HostPreflightChecks preflight = new HostPreflightChecks(host);
        boolean oldAgentRuns = member || runsOldAgent(complete);
        long bytes;
        AgentInstallSpec installation;
        try (ProgressBar progress = invocation.output().waiting("checking " + complete.id())) {
            preflight.requireAccess();
            if (!oldAgentRuns) {
                preflight.requireIdle(node.service());
            }
            progress.note("checking connections to and from the other members");
            preflight.requireConnectivityTo(addresses(peers));
            // A former member's agent keeps its ports open until its data is set aside.
            if (!oldAgentRuns) {
                requireConnectivityFromMembers(peers, List.of(address, authority(complete.http())));
            }
            preflight.requireClockInSync(templateHost);
            if (JoiningNodeCertificateIssuer.of(
                            invocation.certificates(), template.entry(), template.configuration(), complete)
                    .isEmpty()) {
                preflight.requireCertificates(
                        templateHost,
                        template.configuration(),
                        Endpoint.parse(complete.http()).host());
            }
            bytes = usedBytes(invocation.cluster().node(template.entry()));
            Long reserve = template.node().diskReserveBytes();
            preflight.requireDiskSpace(
                    node.files().view().usableBytes(complete.dataDirectory()), bytes, reserve == null ? 0 : reserve);
            progress.note("copying the agent package");
            installation = installation(node.service().software(), template, agent, edits);
        }
        String aside = setAsidePath(node).orElse(null);
        if (oldAgentRuns && !member && aside == null) {
            preflight.requireIdle(node.service()); // no step would stop the agent
        }
        return new JoiningNode(
                MemberLocation.of(complete),
                address,
                UUID.randomUUID().toString(),
                aside,
                oldAgentRuns && !member,
                nonvoter,
                member,
                bytes,
                installation,
                aside != null && !hasData(node));
    }

    /** Plans the installation for another administrator's join. A binary that the host already has is not copied again. */
    AgentInstallSpec replanInstallation(NamedHost host, Optional<String> replaced, String recordedChecksum)
            throws IOException {
        NodeEntry entry = host.entry();
        List<NodeStatus> others = peers(Optional.of(entry.id()));
        TemplateNode template = template(preferRemaining(others, replaced));
        List<ConfigEdit> edits = edits(entry, host.address(), template, replaced);
        AgentInstaller software = invocation.cluster().node(entry).software();
        if (host.agent().isEmpty() && status.member(entry.id()).isPresent() && software.isInstalled(recordedChecksum)) {
            return new AgentInstallSpec(
                    recordedChecksum,
                    template.node().version(),
                    null,
                    template.entry().id(),
                    template.file(),
                    edits);
        }
        return installation(software, template, host.agent(), edits);
    }

    /** Returns the recorded host of a node that has left the cluster. */
    Optional<RemovedHost> removedHost(String id) {
        if (!status.hasLeader()) {
            return Optional.empty();
        }
        return RemovedHost.list(invocation.agentOf(status.require(status.leader())), status).stream()
                .filter(host -> host.id().equals(id))
                .findFirst();
    }

    /** Returns the host of a former member that the inventory no longer lists, if that host still has the node's data. */
    Optional<NodeEntry> retiredHost(String id) {
        Context context = invocation.context();
        return context.node(id).isPresent()
                ? Optional.empty()
                : removedHost(id)
                        .map(host -> host.entry(context))
                        .filter(entry -> DataIdentity.read(invocation.hosts().host(entry), entry.dataDirectory())
                                .belongsTo(status.clusterId(), id));
    }

    /** Returns whether the host still runs this node's agent from before its removal, which is safe to stop. */
    private boolean runsOldAgent(NodeEntry entry) {
        return removedHost(entry.id())
                .filter(host -> authority(host.record().http()).equals(authority(entry.http())))
                .filter(host -> host.probe(invocation.context(), status, invocation.timeout())
                                .isPresent()
                        || isFailingToStart(entry))
                .isPresent();
    }

    private boolean isFailingToStart(NodeEntry entry) {
        try {
            HostService service = invocation.hosts().service(entry);
            return service.status().state() == ServiceState.STARTING
                    && ExitLogReader.find(service).isPresent();
        } catch (HostException reportedByPreflight) {
            return false;
        }
    }

    /** Returns the working members that a join may depend on. The replaced node is used only if there is no other. */
    List<NodeStatus> peers(Optional<String> replaced) {
        List<NodeStatus> working = status.members().stream()
                .filter(node -> status.hasLeader() ? node.replicates() : node.isUp())
                .toList();
        return preferRemaining(working, replaced);
    }

    private static List<NodeStatus> preferRemaining(List<NodeStatus> members, Optional<String> replaced) {
        List<NodeStatus> remaining = members.stream()
                .filter(node -> !replaced.equals(Optional.of(node.id())))
                .toList();
        return remaining.isEmpty() ? members : remaining;
    }

    /** Checks connectivity from every peer whose host is currently accessible. */
    private void requireConnectivityFromMembers(List<NodeStatus> peers, List<String> addresses) {
        for (NodeEntry entry : invocation.context().nodes()) {
            if (peers.stream().noneMatch(peer -> peer.id().equals(entry.id()))) {
                continue;
            }
            HostPreflightChecks member =
                    new HostPreflightChecks(invocation.hosts().host(entry));
            try {
                member.requireAccess();
            } catch (HostException noAccess) {
                invocation.warn("connections from one member were not checked: " + noAccess.getMessage());
                continue;
            }
            member.requireFreePorts(addresses);
        }
    }

    /**
     * Plans the remaining steps for a node that an abandoned join or replacement has already added.
     *
     * @throws CtlException if the ID belongs to an established member
     */
    private JoiningNode planCompletion(
            NodeStatus member, NodeEntry entry, String address, boolean nonvoter, Optional<String> replaced)
            throws IOException {
        String id = member.id();
        String message = id + " is already a member, at " + member.address();
        if (!address.equals(member.address())) {
            throw CtlException.refused(message, "choose another ID");
        }
        if (member.isVoter() && !member.replicates()) {
            throw CtlException.refused(message + ", but is not working", "raftkvctl doctor");
        }
        // A mistyped ID must not shrink the cluster. A surplus voter can leave without reducing fault tolerance.
        boolean unfinished = member.isVoter()
                ? !nonvoter && (replaced.isEmpty() || status.voters() % 2 == 0)
                : nonvoter == staysNonvoter(member);
        if (!unfinished) {
            throw CtlException.refused(
                    message,
                    replaced.map(old -> command(
                                            "if it has already taken over from %s: raftkvctl remove %s; otherwise, ",
                                            old, old))
                                    .orElse("")
                            + "choose another ID");
        }
        Optional<NodeEntry> known = invocation.context().node(id);
        NodeEntry complete = known.isPresent()
                ? known.get()
                : complete(entry, template(peers(replaced)).entry());
        ManagedNode node = invocation.cluster().node(complete);
        if (!node.hasMemberData()
                && !node.files().view().exists(node.dataDirectory().resolve(HostNodeProvisioner.JOINING))) {
            throw CtlException.refused(
                    message + ", but has no data in " + node.dataDirectory(),
                    member.isUp()
                            ? ContextDrift.remedy(status.name())
                            : command("raftkvctl remove %s, then run this command again", id));
        }
        invocation.info(id + " is already a member, so its agent is not installed again");
        return new JoiningNode(MemberLocation.of(complete), address, null, null, false, nonvoter, false, 0, null, null);
    }

    /**
     * Returns whether a member is meant to be a nonvoter. The leader does not report a pending promotion for a node that
     * is down, so the operation that added the node decides.
     */
    boolean staysNonvoter(NodeStatus member) {
        if (member.isVoter() || member.isChanging()) {
            return false;
        }
        String asVoter = MemberChangeSteps.catchUpStepName(member.id(), false);
        String asNonvoter = MemberChangeSteps.catchUpStepName(member.id(), true);
        return member.replicates()
                || status.isSpare(member.id())
                || new OperationCatalog(invocation)
                        .list().stream()
                                .flatMap(known -> known.operation().steps().stream())
                                .filter(step -> step.name().equals(asVoter)
                                        || step.name().equals(asNonvoter))
                                .findFirst()
                                .filter(step -> step.name().equals(asVoter) && step.progress() != StepPhase.DONE)
                                .isEmpty();
    }

    /** Returns whether the cluster has recorded the node as a spare, which it still does after a removal. */
    boolean returnsAsSpare(String id) {
        return status.placement() != null && new PlacementClient(invocation.client()).isMarkedAsSpare(id);
    }

    /** Warns if the cluster would no longer survive the loss of a zone once the member has gained or lost its vote. */
    static Optional<String> zoneWarning(ClusterStatus status, String id, boolean votes) {
        List<String> voters = new ArrayList<>(status.voterIds());
        voters.remove(id);
        if (votes) {
            voters.add(id);
        }
        return ZoneTolerance.warning(status, voters, status.placementOrDefault().zones());
    }

    /** Returns the URLs through which a node joins, with the working members first. */
    static List<String> joinUrls(ClusterStatus status, String id, Optional<String> replaced) {
        List<NodeStatus> others = status.members().stream()
                .filter(node -> !node.id().equals(id) && node.http() != null)
                .toList();
        return preferRemaining(others, replaced).stream()
                .sorted(Comparator.comparing(node -> !node.replicates()))
                .map(NodeStatus::http)
                .toList();
    }

    /** Prefers the oldest version during an unfinished upgrade, so that the upgrade can be repeated or rolled back. */
    private TemplateNode template(List<NodeStatus> peers) throws IOException {
        Context context = invocation.context();
        if (status.nodes().stream().noneMatch(NodeStatus::isUp)) {
            throw new CtlException(ExitCode.UNHEALTHY, "no node is reachable", "raftkvctl status");
        }
        List<NodeStatus> candidates = peers.stream()
                .filter(node -> !node.isChanging())
                .filter(node ->
                        context.node(node.id()).isPresent() && !status.drift().hasMoved(node.id()))
                .sorted(Comparator.comparing(
                                (NodeStatus node) -> !node.problems().isEmpty())
                        .thenComparing(NodeStatus::version, AgentVersions.OLDEST_FIRST)
                        .thenComparing(node -> node.id().equals(status.leader())))
                .toList();
        if (candidates.isEmpty()) {
            throw CtlException.refused(
                    "the inventory of context " + context.name()
                            + " has no running member to copy the configuration from",
                    ContextDrift.remedy(context.name()));
        }
        NodeStatus node = candidates.get(0);
        NodeEntry entry = context.node(node.id()).orElseThrow();
        if (invocation.hosts().isPlayground(entry)) {
            throw CtlException.refused(
                    context.name() + " is a playground: all of its nodes are on this machine",
                    "raftkvctl playground start --nodes 5 --name larger");
        }
        String file = Optional.ofNullable(
                        invocation.client().at(node.http()).config().file())
                .orElseThrow(() -> CtlException.refused(
                        node.id() + " was started without a configuration file, so its configuration cannot be"
                                + " copied to a new node",
                        "install and configure the new host manually, then: raftkvctl join ID HOST"));
        RemoteFile source = new RemoteFile(invocation.hosts().host(entry), file);
        return new TemplateNode(entry, node, file, source.text(), source.settings());
    }

    /** Completes the entry with the template node's service, data directory and URL scheme. */
    static NodeEntry complete(NodeEntry entry, NodeEntry template) {
        Endpoint own = Endpoint.parse(entry.http());
        boolean secure = Endpoint.parse(template.http()).secure();
        return new NodeEntry(
                entry.id(),
                new Endpoint(secure, own.host(), own.port()).toString(),
                entry.ssh(),
                template.service(),
                template.dataDir(),
                entry.sudo());
    }

    private static String authority(String http) {
        return Endpoint.parse(http).authority();
    }

    /** Returns each member's Raft and HTTP addresses. */
    static List<String> addresses(List<NodeStatus> members) {
        List<String> addresses = new ArrayList<>();
        members.forEach(member -> {
            addresses.add(member.address());
            addresses.add(authority(member.http()));
        });
        return addresses;
    }

    /** Returns the node-specific configuration edits. */
    private List<ConfigEdit> edits(NodeEntry entry, String address, TemplateNode template, Optional<String> replaced) {
        String members = String.join(",", joinUrls(status, entry.id(), replaced));
        String httpAddress = listenAddress(template.value("server.http_addr"), authority(entry.http()));
        List<ConfigEdit> edits = new ArrayList<>(List.of(
                new ConfigEdit("raft.node_id", entry.id()),
                new ConfigEdit("raft.raft_addr", listenAddress(template.value("raft.raft_addr"), address)),
                new ConfigEdit("raft.advertise_addr", address),
                new ConfigEdit("raft.join_addr", members),
                new ConfigEdit("raft.bootstrap", "false"),
                new ConfigEdit("server.http_addr", httpAddress),
                new ConfigEdit("server.advertise_http", entry.http())));
        edits.addAll(EtcdSettings.forAnotherHost(template.configuration(), httpAddress));
        Function<String, Optional<String>> copied = template.configuration()::value;
        edits.addAll(ListenAddresses.keepReachable(
                copied, edits, ListenAddresses.onLoopback(template.node().version(), copied)));
        return edits;
    }

    /**
     * Returns a wildcard address if the template node listens on all interfaces, and the node's own address otherwise.
     */
    private static String listenAddress(String template, String own) {
        return isWildcard(template) ? port(own) : own;
    }

    static boolean isWildcard(String address) {
        return address.matches("(0\\.0\\.0\\.0|\\[::])?(:.*)?");
    }

    /** Returns the port, including the leading colon. */
    static String port(String address) {
        return address.substring(address.lastIndexOf(':'));
    }

    private AgentInstallSpec installation(
            AgentInstaller agentInstallation,
            TemplateNode template,
            Optional<AgentPackage> given,
            List<ConfigEdit> edits)
            throws IOException {
        Optional<String> before = agentInstallation.installed();
        String mark;
        if (given.isPresent()) {
            mark = agentInstallation.stage(given.get(), COPY_TIMEOUT);
        } else {
            Path directory = Files.createTempDirectory("raftkvctl");
            try {
                AgentInstaller source =
                        invocation.hosts().service(template.entry()).software();
                mark = agentInstallation.stage(source.fetch(directory), COPY_TIMEOUT);
            } finally {
                Files.deleteIfExists(directory.resolve("raftkv-agent"));
                Files.deleteIfExists(directory);
            }
        }
        String version = version(agentInstallation, mark, template);
        return new AgentInstallSpec(
                mark, version, before.orElse(null), template.entry().id(), template.file(), edits);
    }

    /** Returns the package's version, which must match a member's because all members share one log. */
    private String version(AgentInstaller agentInstallation, String mark, TemplateNode template) {
        String cluster = template.node().version();
        AgentBinaryReport report;
        try {
            report = agentInstallation.inspect(mark);
        } catch (HostException e) {
            if (e.problem() != HostProblem.HOST_COMMAND_FAILED) {
                throw e;
            }
            return cluster; // Java is missing and will be installed with the package
        }
        String version = report.program().version();
        if (status.members().stream().noneMatch(member -> version.equals(member.version()))) {
            throw CtlException.refused(
                    "the package contains raftkv-agent " + version + ", but "
                            + template.entry().id() + " runs " + cluster,
                    "omit --package to copy the agent from " + template.entry().id()
                            + ". To change the version on all nodes: raftkvctl upgrade run");
        }
        return version;
    }

    static long usedBytes(ManagedNode node) throws IOException {
        return node.files().view().usedBytes(node.dataDirectory());
    }

    /** Returns the directory in which to preserve existing data, or empty if there is no data. */
    static Optional<String> setAsidePath(ManagedNode node) throws IOException {
        Path data = node.dataDirectory();
        Optional<Path> setAsidePath = node.files().setAsidePathForRemoved(data);
        boolean mounted = setAsidePath.filter(path -> path.startsWith(data)).isPresent();
        return mounted || hasData(node, setAsidePath) ? setAsidePath.map(Path::toString) : Optional.empty();
    }

    static boolean hasData(ManagedNode node) throws IOException {
        return hasData(node, node.files().setAsidePathForRemoved(node.dataDirectory()));
    }

    private static boolean hasData(ManagedNode node, Optional<Path> setAsidePath) throws IOException {
        return setAsidePath.isPresent()
                && node.data(new DataLocation(node.dataDirectory(), setAsidePath, "plan"))
                        .isOccupied();
    }

    boolean reports(String id, String code) {
        return status.node(id).filter(node -> node.reports(code)).isPresent();
    }

    /**
     * Plans the removal of a node and the cleanup of its host. If the host's data is out of reach, the result has no
     * location.
     *
     * @param wipeOptional whether to accept that result
     * @param remarks receives a note about the host
     */
    LeavingNode planRemoval(String id, boolean wipes, boolean deletes, boolean wipeOptional, List<String> remarks)
            throws IOException {
        if (!wipes) {
            remarks.add("the service and data of " + id + " are left in place; its agent no longer serves requests");
            return LeavingNode.untouched(id);
        }
        status.requireCurrentHost(id);
        NodeEntry entry = retiredHost(id).orElseGet(() -> invocation.node(id));
        ManagedNode node = invocation.cluster().node(entry);
        if (reports(id, HealthProblem.DISK_STALLED)) {
            return skipWipe(entry, "has a stalled disk", wipeOptional, remarks);
        }
        try {
            node.service().status();
            if (node.files().unmountedVolume().apply(node.dataDirectory()).isPresent()) {
                return skipWipe(entry, "has not mounted its data volume", wipeOptional, remarks);
            }
            Optional<String> setAsidePath = setAsidePath(node);
            remarks.add(setAsidePath
                    .map(path -> deletes
                            ? "THE DATA OF " + id + " IS DELETED; the other members have a full copy"
                            : "the data of " + id + " is kept on its host, in " + path)
                    .orElse("there is no data on the host of " + id));
            boolean credentials = new HostCredentials(invocation.hosts(), entry).planDeletion(invocation.output());
            return new LeavingNode(
                    id, MemberLocation.of(entry), setAsidePath.orElse(null), false, deletes, credentials);
        } catch (HostException e) {
            if (!e.isUnreachable()) {
                throw e;
            }
            return skipWipe(entry, "is unreachable", wipeOptional, remarks);
        }
    }

    private LeavingNode skipWipe(NodeEntry entry, String reason, boolean accepted, List<String> remarks) {
        if (!accepted) {
            throw Hazard.INCOMPLETE.refusal(
                    "the host of " + entry.id() + " " + reason + ", so it cannot be wiped",
                    command("raftkvctl remove %s, and repeat this command if the host is repaired", entry.id()));
        }
        String stop = command("systemctl disable --now %s", entry.serviceName());
        // Print a warning, because a plan that was confirmed in advance is not shown.
        invocation.warn("the host of " + entry.id() + " " + reason
                + ", so it is not wiped. If the host comes back, its agent is fenced; stop the agent with: "
                + (entry.ssh().isPresent() ? invocation.hosts().manualCommand(entry, stop) : stop));
        remarks.add("the host of " + entry.id() + " is not changed");
        return LeavingNode.untouched(entry.id());
    }

    /** A rebuild stops the node before removing it, so the other voters must be a quorum of the current membership. */
    static void requireQuorumWhileStopped(ClusterStatus status, NodeStatus node) {
        String id = node.id();
        Quorum quorum = new Quorum(status.voters());
        if (node.isAnsweringVoter() && !quorum.isReachedBy(status.others(id, NodeStatus::isAnsweringVoter))) {
            throw CtlException.refused(
                    "the cluster would lose quorum while " + id + " is stopped: it needs " + quorum.majority()
                            + " of its " + quorum.voters() + " voters",
                    command(
                            "remove the node while it is running: raftkvctl remove %s\nthen: raftkvctl replace %s",
                            id, id));
        }
    }

    /** Repeats that check just before a step stops the node. Without a leader, the effect on the quorum is unknown. */
    static void requireQuorumToStop(Cluster cluster, ManagedNode node) {
        if (!node.service().status().isDown()) {
            ClusterStatus status = MemberChangeSteps.statusWithLeader(cluster);
            status.member(node.id()).ifPresent(member -> requireQuorumWhileStopped(status, member));
        }
    }
}
