package io.raftkv.ctl.feature.member;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.ClusterProvisioner;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.ProvisioningRequest;
import io.raftkv.ctl.cli.ProvisioningSteps;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.config.ConfigTemplate;
import io.raftkv.ctl.service.config.ListenAddresses;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.DesiredTlsSettings;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.datadir.FileView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the installation of a cluster on new hosts over SSH. */
public record HostClusterProvisioner(Invocation invocation) implements ClusterProvisioner {
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(10);
    private static final int RAFT_PORT = 7000;
    static final int HTTP_PORT = 8080;
    /** The default value of {@code storage.reserve}. */
    private static final long RESERVE_BYTES = 512L << 20;

    @Override
    public JsonNode prepare(ProvisioningRequest request) throws IOException {
        return parameters(request, joiningNodes(request, StartGuard.Purpose.RECOVERY));
    }

    @Override
    public JsonNode adopt(ProvisioningRequest request, JsonNode recorded, RecordCheck check) {
        List<JoiningNode> earlier =
                Procedure.readParameters(recorded, MemberChangeParameters.class).arrivals();
        List<JoiningNode> nodes = new ArrayList<>();
        for (JoiningNode planned : Parallel.map(request.nodes(), node -> prepareNode(node, request))) {
            JoiningNode first = earlier.get(nodes.size());
            AgentInstallSpec spec = planned.outfit();
            check.require(spec.mark().equals(first.outfit().mark()), "the package");
            check.require((planned.instance() == null) == (first.instance() == null), "the bootstrap node");
            String instance = check.word(first.instance());
            AgentInstallSpec adopted = spec.replacing(check.word(first.outfit().before()));
            nodes.add(JoiningNode.ofNewCluster(planned.entry(), planned.address(), instance, adopted));
        }
        return parameters(request, nodes);
    }

    private static JsonNode parameters(ProvisioningRequest request, List<JoiningNode> nodes) {
        SecureBootstrapOptions security = request.secure() ? new SecureBootstrapOptions(request.tlsNames()) : null;
        return Json.mapper()
                .valueToTree(
                        new MemberChangeParameters(request.context(), null, nodes, List.of(), List.of(), security));
    }

    @Override
    public ProvisioningSteps steps(JsonNode parameters, String operation) {
        MemberChangeParameters change = Procedure.readParameters(parameters, MemberChangeParameters.class);
        MemberChangeSteps members = new MemberChangeSteps(
                change, operation, invocation.cluster(), node -> new HostNodeProvisioner(invocation, operation, node));
        SecureBootstrapSteps secure = new SecureBootstrapSteps(invocation, change, operation);
        return new ProvisioningSteps(
                change.arrivals().stream()
                        .map(node -> members.install(node, StartGuard.Purpose.RECOVERY))
                        .toList(),
                change.closed() == null ? List.of() : secure.credentialSteps(),
                change.arrivals().stream().map(members::configure).toList(),
                secure.loginStep());
    }

    @Override
    public void cleanUp(JsonNode parameters, String operation) {
        MemberChangeParameters change = Procedure.readParameters(parameters, MemberChangeParameters.class);
        change.joiningEntries()
                .forEach(node -> invocation.hosts().service(node).software().prune());
        if (change.closed() != null) {
            new SecureBootstrapSteps(invocation, change, operation).cleanUp();
        }
    }

    @Override
    public List<NodeEntry> inventory(List<String> hosts, boolean https) {
        List<NodeEntry> nodes = new ArrayList<>();
        List<String> targets = hosts.stream()
                .flatMap(given -> Pattern.compile("[\\s,]+").splitAsStream(given))
                .filter(given -> !given.isEmpty())
                .map(given -> given.replaceFirst("^(?i:https?)://", "").replaceFirst("/+$", ""))
                .toList();
        List<String> ids =
                ids(targets.stream().map(HostClusterProvisioner::host).toList());
        for (String target : targets) {
            String host = host(target);
            String id = ids.get(nodes.size());
            boolean bare = host.matches("[0-9a-fA-F:]*:[0-9a-fA-F:]*:[0-9a-fA-F:]*"); // IPv6 without its brackets
            Endpoint http =
                    Endpoint.parse((https ? "https://" : "") + (bare ? "[" + host + "]" : host) + ":" + HTTP_PORT);
            nodes.add(NewHostOptions.entry(id, http, target));
        }
        return nodes;
    }

    /** @param target an SSH destination: a host name, {@code user@name} or {@code ssh://user@name:port} */
    private static String host(String target) {
        String authority = target.replaceFirst("^ssh://", "");
        String host = authority.substring(authority.indexOf('@') + 1);
        return authority.equals(target) ? host : host.replaceFirst(":\\d+$", "");
    }

    /**
     * Derives node IDs from host names, using as many leading labels as are needed to make them unique. IP addresses
     * get generated IDs.
     */
    static List<String> ids(List<String> names) {
        int longest = 1;
        for (int parts = 1; parts <= longest; parts++) {
            List<String> ids = new ArrayList<>();
            for (String name : names) {
                String[] labels = name.split("\\.");
                boolean ipAddress = name.matches("[0-9.]+|.*:.*");
                longest = ipAddress ? longest : Math.max(longest, labels.length);
                ids.add(
                        ipAddress
                                ? "node" + (ids.size() + 1)
                                : String.join(".", List.of(labels).subList(0, Math.min(parts, labels.length))));
            }
            if (Set.copyOf(ids).size() == ids.size()) {
                return ids;
            }
        }
        throw CtlException.usage("a host is listed twice: " + String.join(" ", names), "list each host once");
    }

    /** Checks the hosts and copies the package to them. The first node is the bootstrap node. */
    List<JoiningNode> joiningNodes(ProvisioningRequest request, StartGuard.Purpose purpose) throws IOException {
        List<NodeEntry> nodes = request.nodes();
        List<JoiningNode> joiningNodes = new ArrayList<>();
        try (ProgressBar progress = invocation.output().waiting("checking the hosts")) {
            for (NodeEntry node : nodes) {
                progress.note(node.id());
                checkHost(node, request, purpose);
            }
            if (request.secure()) {
                JwtSecretProvisioner.distributionStep(invocation.hosts(), nodes).requireReady();
            }
            for (NodeEntry node : nodes) {
                progress.note("copying " + request.agent().name() + " to " + node.id());
                joiningNodes.add(prepareNode(node, request));
            }
        }
        return joiningNodes;
    }

    private void checkHost(NodeEntry entry, ProvisioningRequest request, StartGuard.Purpose purpose)
            throws IOException {
        List<NodeEntry> nodes = request.nodes();
        ManagedNode node = invocation.cluster().node(entry);
        HostPreflightChecks survey = new HostPreflightChecks(invocation.hosts().host(entry));
        survey.requireAccess();
        survey.requireIdle(node.service());
        List<String> ports = nodes.stream()
                .flatMap(other -> Stream.of(
                        raftAddress(other, request),
                        address(other, Endpoint.parse(other.http()).port())))
                .toList();
        survey.requireFreePorts(ports);
        survey.requireClockInSync(invocation.hosts().host(nodes.get(0)));
        survey.requireDiskSpace(node.files().view().usableBytes(entry.dataDirectory()), 0, RESERVE_BYTES);
        if (MemberChangePlanner.hasData(node)
                && !hasOnlyJoinMarker(node)
                && !(purpose == StartGuard.Purpose.RECOVERY && hasUnusedRecoveryData(node))) {
            throw CtlException.refused(
                    entry.id() + ": " + entry.dataDirectory() + " already contains data",
                    "if the data is not needed, rename the directory on the host, then run this command again");
        }
    }

    /** Returns whether an abandoned attempt prepared the data directory for a node that never joined. */
    private static boolean hasOnlyJoinMarker(ManagedNode node) throws IOException {
        FileView files = node.files().view();
        Path data = node.dataDirectory();
        return files.exists(data.resolve(HostNodeProvisioner.JOINING))
                && !files.hasContents(data, Set.of(HostNodeProvisioner.JOINING, "LOCK", "set-aside", "lost+found"));
    }

    /** Returns whether an abandoned recovery left data that no agent has opened. The next recovery sets it aside. */
    private static boolean hasUnusedRecoveryData(ManagedNode node) throws IOException {
        return node.service()
                        .startGuard()
                        .filter(guard -> guard.purpose() == StartGuard.Purpose.RECOVERY)
                        .isPresent()
                && !node.hasMemberData();
    }

    private static String raftAddress(NodeEntry node, ProvisioningRequest request) {
        ConfigTemplate template = request.templates().get(node.id());
        return address(node, template == null ? RAFT_PORT : template.raftPort());
    }

    private static String address(NodeEntry node, int port) {
        return Endpoint.parse(node.http()).host() + ":" + port;
    }

    private JoiningNode prepareNode(NodeEntry node, ProvisioningRequest request) {
        List<NodeEntry> nodes = request.nodes();
        Optional<ConfigTemplate> template =
                Optional.ofNullable(request.templates().get(node.id()));
        AgentInstaller agentInstallation = invocation.hosts().service(node).software();
        String installedVersion = agentInstallation.installed().orElse(null);
        String mark = agentInstallation.stage(request.agent(), COPY_TIMEOUT);
        boolean bootstrap = node.equals(nodes.get(0));
        String others = nodes.stream()
                .filter(other -> !other.equals(node))
                .map(NodeEntry::http)
                .collect(Collectors.joining(","));
        List<ConfigEdit> edits = new ArrayList<>(template.map(ConfigTemplate::edits)
                .orElse(List.of(
                        new ConfigEdit("raft.enabled", "true"),
                        new ConfigEdit("raft.node_id", node.id()),
                        new ConfigEdit("raft.advertise_addr", raftAddress(node, request)))));
        edits.add(new ConfigEdit("raft.bootstrap", Boolean.toString(bootstrap)));
        if (!others.isEmpty()) {
            edits.add(new ConfigEdit("raft.join_addr", others));
        }
        if (request.secure()) {
            DesiredTlsSettings tlsFiles =
                    DesiredTlsSettings.of(invocation.hosts(), node, CertificateAuthority.MEMBER_NAME);
            edits.addAll(SecurityMode.UNSECURED.editsTo(SecurityMode.SECURED, tlsFiles));
        } else if (template.isEmpty()) {
            edits.addAll(ListenAddresses.keepReachable(key -> Optional.empty(), edits, Set.of()));
        }
        if (!request.settings().isEmpty()) {
            edits.addAll(0, request.settings());
            ConfigEdit.apply(
                    "the configuration of " + node.id(), "", edits); // rejects an invalid setting before any change
        }
        String file = template.map(ConfigTemplate::file).orElse(null);
        AgentInstallSpec spec = new AgentInstallSpec(mark, request.agent().name(), installedVersion, null, file, edits);
        String instance = bootstrap ? null : UUID.randomUUID().toString();
        return JoiningNode.ofNewCluster(node, raftAddress(node, request), instance, spec);
    }
}
