package io.raftkv.ctl.feature.upgrade;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.MinimumVersion;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.node.AgentBinaryInfo;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.AgentVersions;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.host.AgentBinaryReport;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * Checks, before any node is stopped, that another agent version would start on every node with that node's
 * configuration and data formats.
 */
final class UpgradePreflight {
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(10);

    private final Invocation invocation;
    private final ClusterStatus status;
    private final ListenAddressCheck addresses;

    UpgradePreflight(Invocation invocation, ClusterStatus status) {
        this.invocation = invocation;
        this.status = status;
        this.addresses = new ListenAddressCheck(invocation);
    }

    /**
     * Refuses a cluster with a member that is older than the {@link MinimumVersion}. Only the member list is read, because
     * the other responses of such a member may be unreadable.
     */
    static void requireSupported(AgentClient cluster) {
        for (NodeView member : cluster.nodes().nodes()) {
            if (AgentVersions.isOlder(member.version(), MinimumVersion.NUMBER)) {
                throw CtlException.refused(
                        member.id() + " runs raftkv-agent " + member.version()
                                + ", which is too old; nothing was changed",
                        MinimumVersion.REMEDY + ", with raftkvctl " + MinimumVersion.NUMBER);
            }
        }
    }

    /** Refuses to install a binary that is older than the {@link MinimumVersion}. */
    static void requireSupported(String node, AgentBinaryInfo binary) {
        if (!MinimumVersion.isMetBy(binary.formats())) {
            throw CtlException.refused(
                    node + " would run raftkv-agent " + binary.version() + ", which is too old",
                    "to go back further, first roll every node back to " + MinimumVersion.NUMBER
                            + ", and then use raftkvctl " + MinimumVersion.NUMBER);
        }
    }

    /** Copies the package to the nodes and checks its binary on each. */
    UpgradePreflightResult checkPackage(List<String> nodes, AgentPackage agentPackage) {
        Duration timeout = invocation.explicitTimeout().orElse(COPY_TIMEOUT);
        return check(
                nodes,
                "copying " + agentPackage.name() + " to the nodes",
                node -> software(node).stage(agentPackage, timeout),
                false);
    }

    /** Returns those of the nodes that the last upgrade changed. */
    List<String> upgradedNodes(List<String> nodes) {
        return InstalledBinary.toRollBack(Parallel.map(
                nodes,
                node -> new InstalledBinary(
                        node,
                        status.require(node).version(),
                        installed(node),
                        software(node).previous())));
    }

    private Optional<String> installed(String node) {
        try {
            return software(node).installed();
        } catch (HostException e) {
            if (e.problem() != HostProblem.HOST_UNREACHABLE
                    || status.require(node).isUp()) {
                throw e;
            }
            throw new HostException(
                    e.problem(),
                    e.getMessage(),
                    command("bring the host back; if it is permanently lost: raftkvctl replace %s NEW_ID HOST", node));
        }
    }

    /** Checks the binaries that the nodes ran before their last upgrade. */
    UpgradePreflightResult checkPrevious(List<String> nodes) throws IOException {
        Map<String, String> previous = new TreeMap<>();
        for (String node : nodes) {
            Optional<String> own = software(node).previous();
            previous.put(
                    node,
                    own.isPresent() ? own.get() : copyPrevious(node, nodes).orElse(""));
        }
        return check(nodes, "checking the previous versions", previous::get, true);
    }

    /**
     * Copies the previous package to a node that joined with the new version, from a node that was upgraded to it.
     *
     * @return the binary's checksum, or empty if no such node has an older version
     */
    private Optional<String> copyPrevious(String node, List<String> nodes) throws IOException {
        Optional<String> installed = installed(node);
        Optional<String> source = nodes.stream()
                .filter(other -> installed(other).equals(installed) && wasUpgraded(other))
                .findFirst();
        if (source.isEmpty()) {
            return Optional.empty();
        }
        Path directory = Files.createTempDirectory("raftkvctl");
        try {
            return software(source.get())
                    .fetchPrevious(directory)
                    .map(previous -> software(node).stage(previous, COPY_TIMEOUT));
        } finally {
            new LocalDisk().deleteTree(directory);
        }
    }

    private boolean wasUpgraded(String node) {
        AgentInstaller software = software(node);
        return software.previous()
                .map(previous -> software.inspect(previous).program().version())
                .filter(version ->
                        AgentVersions.isOlder(version, status.require(node).version()))
                .isPresent();
    }

    private UpgradePreflightResult check(
            List<String> nodes, String progressLabel, Function<String, String> target, boolean rollback) {
        List<BinaryReplacement> exchanges;
        Map<String, String> unreadable = new ConcurrentSkipListMap<>();
        try (ProgressBar progress = invocation.output().waiting(progressLabel)) {
            exchanges = Parallel.map(nodes, node -> {
                BinaryReplacement binaryReplacement = check(node, target, unreadable);
                progress.note(node + " is ready");
                return binaryReplacement;
            });
        }
        addresses.requireAllPassed();
        Optional<String> oneWay = unreadable.isEmpty()
                ? Optional.empty()
                : Optional.of("NO ROLLBACK: once the new version has written data on a node, the previous"
                        + " version cannot read the node's " + String.join(", ", unreadable.values()));
        return new UpgradePreflightResult(exchanges, oneWay, exceptions(exchanges), rollback);
    }

    private List<String> exceptions(List<BinaryReplacement> exchanges) {
        Map<String, String> nodesByMessage = new TreeMap<>();
        for (BinaryReplacement binaryReplacement : exchanges) {
            if (binaryReplacement.isNeeded()) {
                software(binaryReplacement.node())
                        .policyOverrides(binaryReplacement.to())
                        .forEach(message -> nodesByMessage.merge(
                                message, binaryReplacement.node(), (some, more) -> some + ", " + more));
            }
        }
        return nodesByMessage.entrySet().stream()
                .map(each -> each.getValue() + ": " + each.getKey())
                .toList();
    }

    private AgentInstaller software(String node) {
        return invocation.hosts().service(invocation.node(node)).software();
    }

    private BinaryReplacement check(String node, Function<String, String> target, Map<String, String> unreadable) {
        AgentInstaller agentInstallation = software(node);
        String from = installed(node)
                .orElseThrow(() -> CtlException.refused(
                        node + ": no agent is installed in /usr/lib/raftkv-agent or /usr/local/bin/kvstore",
                        "install the package there first (agent/docs/install.md)"));
        String to = target.apply(node);
        Optional<NodeStatus> liveNode = status.node(node).filter(NodeStatus::isUp);
        if (to.isEmpty()) {
            throw CtlException.refused(
                    node + " has no previous version to roll back to",
                    command("install that version from a package: raftkvctl upgrade run --package FILE %s", node));
        }
        agentInstallation.saveForRollback();
        AgentBinaryReport report = agentInstallation.inspect(to);
        AgentBinaryInfo program = report.program();
        requireSupported(node, program);
        // The check of the addresses fails later, with the remedy for all nodes.
        if (liveNode.stream().allMatch(live -> addresses.passes(live, program.version()))
                && !report.problems().isEmpty()) {
            throw CtlException.refused(
                    node + ": raftkv-agent " + program.version() + " would not start with the node's configuration: "
                            + report.problems().get(0),
                    "fix the configuration first: it must be valid for both versions");
        }
        Optional<VersionResponse> running =
                liveNode.map(each -> invocation.client().at(each.http()).version());
        running.ifPresent(current -> compareFormats(node, current, program, unreadable));
        return new BinaryReplacement(
                node,
                from,
                to,
                running.map(VersionResponse::version).orElse(null),
                program.version(),
                program.revision());
    }

    static void compareFormats(
            String node, VersionResponse current, AgentBinaryInfo next, Map<String, String> unreadable) {
        current.formats().forEach((format, written) -> {
            if (!next.canRead(format, written)) {
                throw CtlException.refused(
                        node + " writes version " + written + " of the format '" + format + "', which raftkv-agent "
                                + next.version() + " cannot read",
                        "use an intermediate version, or restore a backup with the target version (runbook page restore)");
            }
            int writes = next.formats().get(format);
            if (writes > written) {
                unreadable.put(format, format + " (format version " + writes + ")");
            }
        });
    }
}
