package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.InitialAccess;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationConflicts;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.ProvisioningRequest;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.NodeCertificateProvisioner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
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
            "By default, the cluster uses TLS on both ports and requires a token. Its CA and your token are stored with the context.",
            "If the command is interrupted, continue with 'raftkvctl op resume' or roll back with 'raftkvctl op"
                    + " abort'."
        },
        footer = {"raftkvctl cluster create kv1 kv2 kv3 --name prod --package raftkv-agent.deb"})
final class ClusterCreateCommand extends SetupCommand {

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
            description =
                    "Either 'secured' (default: TLS and authentication from the first start) or 'unsecured' (anyone on the"
                            + " network can read and write).")
    private InitialAccess access;

    @Option(
            names = "--tls-name",
            paramLabel = "HOST",
            split = ",",
            description = "Additional host name for every node's certificate, such as a load balancer's.")
    private List<String> tlsNames = List.of();

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Start every node with this setting.")
    private List<String> set = List.of();

    @Option(
            names = "--if-not-exists",
            description =
                    "Succeed without a change if the context's cluster is running on these hosts, with the specified --access. It may have more members. The package, --tls-name and --set are not compared.")
    private boolean ifNotExists;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        boolean secured = access == null || access.isSecured();
        ProvisioningRequest.requireTlsNames(tlsNames, secured);
        List<ConfigEdit> settings = settings();
        AgentPackage agent = AgentPackage.of(file);
        HostClusterProvisioner provisioner = new HostClusterProvisioner(invocation);
        List<NodeEntry> nodes = provisioner.inventory(hosts, secured);
        OptionValueParser.parse(() -> ClusterLifecycleOperation.context(name, nodes));
        Optional<Context> existing = invocation.contextStore().writable().context(name);
        if (ifNotExists && existing.isPresent() && isRunning(invocation, nodes)) {
            return Change.none(invocation, ClusterLifecycleOperation.existing(name));
        }
        if (existing.filter(each ->
                        !each.nodes().equals(nodes) && !each.nodes().equals(provisioner.inventory(hosts, !secured)))
                .isPresent()) {
            throw CtlException.refused(
                    "context '" + name + "' already exists with different nodes",
                    command("choose another --name, or raftkvctl context remove %s", name));
        }
        List<JoiningNode> joiningNodes = provisioner.joiningNodes(
                new ProvisioningRequest(name, nodes, agent, secured, tlsNames, Map.of(), settings),
                StartGuard.Purpose.CREATE);
        MemberChangeParameters requested = new MemberChangeParameters(
                name,
                null,
                joiningNodes,
                List.of(),
                planNotes(invocation, nodes, secured),
                secured ? new SecureBootstrapOptions(tlsNames) : null);
        return new ClusterLifecycleOperation(invocation).change(requested);
    }

    private List<ConfigEdit> settings() {
        List<ConfigEdit> settings = set.stream().map(ConfigEdit::parse).toList();
        for (ConfigEdit edit : settings) {
            edit.requireSettable();
            if (edit.isPerNode() || edit.key().equals("auth.enabled")) {
                throw CtlException.usage(
                        "--set " + edit.key() + ": this command chooses that setting",
                        "omit it; see --access, and afterward raftkvctl config apply --node ID");
            }
        }
        return settings;
    }

    /** Returns false if no node responds. The creation's own checks then reject a host that has an agent or data. */
    private boolean isRunning(Invocation creation, List<NodeEntry> nodes) throws IOException {
        // The check is nested, so that a failed creation is not audited with the old cluster's ID.
        try (Invocation invocation = creation.withRequiredContext(name).nested()) {
            new OperationConflicts(invocation).requireNoneOfThisUser("context " + name);
            ClusterStatus status = MemberChangePlanner.statusAfterElection(invocation);
            if (status.verdict() == ClusterVerdict.UNREACHABLE) {
                return false;
            }
            status.requireLeader();
            for (NodeEntry node : nodes) {
                String host = Endpoint.parse(node.http()).host();
                if (status.members().stream().noneMatch(member -> matches(member, host))) {
                    String wanted = (access == null ? "" : access + " ") + "member on " + host;
                    throw CtlException.refused(
                            name + " already exists, but has no working " + wanted, "raftkvctl status");
                }
            }
            return true;
        }
    }

    /** Compares the host instead of the node ID, which may differ in a cluster that was built by hand. */
    private boolean matches(NodeStatus member, String host) {
        return member.replicates()
                && member.address().startsWith(host + ":")
                && (access == null || member.http().startsWith("https:") == access.isSecured());
    }

    private List<String> planNotes(Invocation invocation, List<NodeEntry> nodes, boolean secured) {
        Quorum quorum = new Quorum(nodes.size());
        List<String> planNotes = new ArrayList<>();
        planNotes.add("voters " + quorum.voters() + ", tolerated failures " + quorum.faultTolerance()
                + quorum.evenCountWarning().map(warning -> " (" + warning + ")").orElse(""));
        if (!secured) {
            planNotes.add("the cluster is unsecured: any client that can reach port " + HostClusterProvisioner.HTTP_PORT
                    + " can read and write");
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
}
