package io.raftkv.ctl.feature.member;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.InitialAccess;
import io.raftkv.ctl.cli.InitialAccessCompletions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.DesiredTlsSettings;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import io.raftkv.ctl.service.credentials.NodeCertificateProvisioner;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.tls.CertificateNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl cluster create}, which creates a cluster on new hosts over SSH. */
@Command(
        name = "create",
        description = {
            "Create a cluster on new hosts over SSH.",
            "Installs, configures and starts an agent on each host, and saves a context on this"
                    + " machine. Each host needs an SSH user with sudo, and must be able to reach the other"
                    + " hosts on ports 7000 and 8080.",
            "A secured cluster uses TLS on both ports and requires a token. Its CA and your token are stored with"
                    + " the context. With --yes, the cluster is unsecured unless you add '--access secured'.",
            "If the command is interrupted, continue with 'raftkvctl op resume' or roll back with 'raftkvctl op"
                    + " abort'."
        },
        footer = {"raftkvctl cluster create kv1 kv2 kv3 --name prod --package raftkv-agent.deb --access secured"})
final class ClusterCreateCommand extends CtlCommand {
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(10);
    private static final int RAFT_PORT = 7000;
    private static final int HTTP_PORT = 8080;
    /** The default value of {@code storage.reserve}. */
    private static final long RESERVE_BYTES = 512L << 20;

    @Parameters(
            arity = "1..9",
            paramLabel = "HOST",
            description = "SSH destination: HOST or USER@HOST. The node ID is derived from the host name.")
    private List<String> hosts;

    @Option(names = "--name", required = true, paramLabel = "NAME", description = "Name of the cluster's context.")
    private String name;

    @Option(
            names = "--package",
            required = true,
            paramLabel = "FILE",
            description = "The raftkv-agent package to install (.deb or .rpm).")
    private Path file;

    @Option(
            names = "--access",
            paramLabel = "MODE",
            completionCandidates = InitialAccessCompletions.class,
            description = "Either 'secured' (TLS and authentication from the first start) or 'unsecured' (any"
                    + " client can read and write). If you confirm at the prompt, the default is 'secured'. With"
                    + " --yes, or if the command cannot prompt, the default is 'unsecured'.")
    private InitialAccess access;

    @Option(
            names = "--tls-name",
            paramLabel = "HOST",
            split = ",",
            description = "Additional host name for every node's certificate, such as a load balancer's.")
    private List<String> tlsNames = List.of();

    @Mixin
    private ChangeOptions change;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        boolean interactive = invocation.canPrompt() && !change.yes();
        boolean secured = access == null ? interactive : access.isSecured();
        requireTlsNames(secured);
        AgentPackage agent = AgentPackage.of(file);
        List<NodeEntry> nodes = nodes(secured);
        OptionValueParser.parse(() -> ClusterLifecycleOperation.context(name, nodes));
        Optional<Context> existing = invocation.contextStore().writable().context(name);
        if (existing.filter(each -> !each.nodes().equals(nodes) && !each.nodes().equals(nodes(!secured)))
                .isPresent()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "context '" + name + "' already exists with different nodes",
                    "choose another --name, or raftkvctl context remove " + name);
        }
        if (access == null && !secured) {
            invocation.warn("the cluster will be unsecured: any client that can reach port " + HTTP_PORT
                    + " can read and write. Add --access secured to enable TLS and authentication, or --access"
                    + " unsecured to suppress this warning");
        }
        List<JoiningNode> joiningNodes = joiningNodes(invocation, nodes, agent, secured);
        MemberChangeParameters requested = new MemberChangeParameters(
                name,
                null,
                joiningNodes,
                List.of(),
                planNotes(invocation, nodes, secured),
                secured ? new SecureBootstrapOptions(tlsNames) : null);
        return new ClusterLifecycleOperation(invocation).execute(requested, change);
    }

    private void requireTlsNames(boolean secured) {
        for (String host : tlsNames) {
            if (!secured) {
                throw new CtlException(ExitCode.USAGE, "--tls-name requires a secured cluster", "add --access secured");
            }
            if (!CertificateNames.isHost(host)) {
                throw new CtlException(
                        ExitCode.USAGE,
                        "--tls-name: '" + host + "' is not a valid host name or IP address",
                        "use ASCII, without a scheme or port: --tls-name kv.example.com");
            }
        }
    }

    private List<NodeEntry> nodes(boolean secure) {
        List<NodeEntry> nodes = new ArrayList<>();
        List<String> targets = hosts.stream()
                .flatMap(given -> Pattern.compile("[\\s,]+").splitAsStream(given))
                .filter(given -> !given.isEmpty())
                .map(given -> given.replaceFirst("^(?i:https?)://", "").replaceFirst("/+$", ""))
                .toList();
        List<String> ids = ids(targets.stream().map(ClusterCreateCommand::host).toList());
        for (String target : targets) {
            String host = host(target);
            String id = ids.get(nodes.size());
            boolean bare = host.matches("[0-9a-fA-F:]*:[0-9a-fA-F:]*:[0-9a-fA-F:]*"); // IPv6 without its brackets
            Endpoint http =
                    Endpoint.parse((secure ? "https://" : "") + (bare ? "[" + host + "]" : host) + ":" + HTTP_PORT);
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
        throw new CtlException(
                ExitCode.USAGE, "a host is listed twice: " + String.join(" ", names), "list each host once");
    }

    private List<String> planNotes(Invocation invocation, List<NodeEntry> nodes, boolean secured) {
        Quorum quorum = new Quorum(nodes.size());
        List<String> planNotes = new ArrayList<>();
        planNotes.add("voters " + quorum.voters() + ", tolerated failures " + quorum.faultTolerance()
                + quorum.evenCountWarning().map(warning -> " (" + warning + ")").orElse(""));
        if (!secured) {
            planNotes.add(
                    "the cluster is unsecured: any client that can reach port " + HTTP_PORT + " can read and write");
            return planNotes;
        }
        NodeCertificateProvisioner certificates = invocation.certificates(name);
        for (NodeEntry node : nodes) {
            if (certificates.hasExternalCertificate(node)) {
                planNotes.add(node.id() + ": " + certificates.nodeFile(node)
                        + " is from another CA and will be set aside; to use it, specify --access"
                        + " unsecured and then run raftkvctl access enable");
            }
        }
        planNotes.add("the cluster is secured: every client needs HTTPS, the CA certificate and a token"
                + (access == null ? "; to allow unauthenticated clients: --access unsecured" : ""));
        return planNotes;
    }

    /** Checks the hosts and copies the package to them. The first node is the bootstrap node. */
    private List<JoiningNode> joiningNodes(
            Invocation invocation, List<NodeEntry> nodes, AgentPackage agent, boolean secured) throws IOException {
        List<JoiningNode> joiningNodes = new ArrayList<>();
        try (ProgressBar progress = invocation.output().waiting("checking the hosts")) {
            for (NodeEntry node : nodes) {
                progress.note(node.id());
                checkHost(invocation, node, nodes);
            }
            if (secured) {
                JwtSecretProvisioner.distributionStep(invocation.hosts(), nodes).requireReady();
            }
            for (NodeEntry node : nodes) {
                progress.note("copying " + agent.name() + " to " + node.id());
                joiningNodes.add(prepareNode(invocation, node, nodes, agent, secured));
            }
        }
        return joiningNodes;
    }

    private static void checkHost(Invocation invocation, NodeEntry entry, List<NodeEntry> nodes) throws IOException {
        Host host = invocation.hosts().host(entry);
        ManagedNode node = invocation.cluster().node(entry);
        HostPreflightChecks survey = new HostPreflightChecks(host);
        survey.requireAccess();
        survey.requireIdle(node.service());
        HostPreflightChecks.requireConnectivityFrom(
                host,
                nodes.stream()
                        .flatMap(other -> List.of(address(other, RAFT_PORT), address(other, HTTP_PORT)).stream())
                        .toList());
        survey.requireClockInSync(invocation.hosts().host(nodes.get(0)));
        survey.requireDiskSpace(node.files().view().usableBytes(entry.dataDirectory()), 0, RESERVE_BYTES);
        if (MemberChangePlanner.hasData(node)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    entry.id() + ": " + entry.dataDirectory() + " already contains data",
                    "if the data is not needed, rename the directory on the host, then run this command again");
        }
    }

    private static String address(NodeEntry node, int port) {
        return Endpoint.parse(node.http()).host() + ":" + port;
    }

    private JoiningNode prepareNode(
            Invocation invocation, NodeEntry node, List<NodeEntry> nodes, AgentPackage agent, boolean secured) {
        AgentInstaller agentInstallation = invocation.hosts().service(node).software();
        String installedVersion = agentInstallation.installed().orElse(null);
        String mark = agentInstallation.stage(agent, COPY_TIMEOUT);
        boolean bootstrap = node.equals(nodes.get(0));
        String others = String.join(
                ",",
                nodes.stream()
                        .filter(other -> !other.equals(node))
                        .map(NodeEntry::http)
                        .toList());
        List<ConfigEdit> edits = new ArrayList<>(List.of(
                new ConfigEdit("raft.enabled", "true"),
                new ConfigEdit("raft.node_id", node.id()),
                new ConfigEdit("raft.advertise_addr", address(node, RAFT_PORT)),
                new ConfigEdit("raft.bootstrap", Boolean.toString(bootstrap))));
        if (!others.isEmpty()) {
            edits.add(new ConfigEdit("raft.join_addr", others));
        }
        if (secured) {
            if (bootstrap) {
                requireSecuritySupport(agentInstallation, mark);
            }
            NodeCertificateProvisioner certificates = invocation.certificates(name);
            edits.addAll(SecurityMode.UNSECURED.editsTo(
                    SecurityMode.SECURED,
                    new DesiredTlsSettings(
                            certificates.nodeFile(node),
                            certificates.caFile(node),
                            NodeCertificateProvisioner.PEER_NAME)));
        }
        return new JoiningNode(
                MemberLocation.of(node),
                address(node, RAFT_PORT),
                bootstrap ? null : UUID.randomUUID().toString(),
                null,
                false,
                false,
                false,
                0,
                new AgentInstallSpec(mark, agent.name(), installedVersion, null, null, edits));
    }

    private static void requireSecuritySupport(AgentInstaller agentInstallation, String mark) {
        try {
            InitialAccess.requireSecurable(
                    agentInstallation.inspect(mark).program(), "use a newer package or --access unsecured");
        } catch (CtlException e) {
            if (e instanceof HostException failed && failed.problem() == HostProblem.HOST_COMMAND_FAILED) {
                return; // Java is missing and will be installed with the package
            }
            agentInstallation.prune();
            throw e;
        }
    }
}
