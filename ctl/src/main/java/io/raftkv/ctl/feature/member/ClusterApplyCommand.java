package io.raftkv.ctl.feature.member;

import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.SshDestination;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.InitialAccess;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationConflicts;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.SetupCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl cluster apply}, which configuration management runs with its list of hosts. */
@Command(
        name = "apply",
        description = {
            "Add the listed hosts that are not members yet, and set the hosts' zones.",
            "Hosts are matched to members by address. The command never removes a member, changes a member's vote,"
                    + " or adds a host that has data or was removed. If a host cannot be added, it does the rest and"
                    + " exits with code 3."
        },
        footer = {"raftkvctl cluster apply kv1 kv2 kv3 kv4 --spare kv4 --zone kv1=a,kv2=b,kv3=c,kv4=c --dry-run"})
final class ClusterApplyCommand extends SetupCommand {
    @Parameters(arity = "1..*", paramLabel = "HOST", description = "SSH destination: HOST or USER@HOST.")
    private List<String> hosts;

    @Option(names = "--zone", paramLabel = "HOST=ZONE", split = ",", description = "Set a host's zone.")
    private List<String> zones = List.of();

    @Option(names = "--spare", paramLabel = "HOST", split = ",", description = "Add this host as a spare.")
    private List<String> spares = List.of();

    @Option(
            names = "--id",
            paramLabel = "HOST=ID",
            split = ",",
            description = "Node ID of a new host (default: derived from the host name).")
    private List<String> ids = List.of();

    @Option(
            names = "--package",
            paramLabel = "FILE",
            description = "The raftkv-agent package for new hosts (default: copy the agent from a member).")
    private Path file;

    @Option(
            names = "--access",
            paramLabel = "MODE",
            description = "Refuse unless the cluster is 'secured' or 'unsecured'.")
    private InitialAccess access;

    @Option(
            names = "--accept-lower-tolerance",
            description = "Continue even if the cluster will no longer survive the loss of a zone.")
    private boolean acceptLowerTolerance;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        List<ListedHost> listed = listedHosts(invocation);
        Optional<AgentPackage> agent = file == null ? Optional.empty() : Optional.of(AgentPackage.of(file));
        ClusterStatus status = MemberChangePlanner.statusAfterElection(invocation);
        status.requireLeader();
        requireAccessMode(invocation);
        new OperationConflicts(invocation).requireNone();

        HostListPlanner planner = new HostListPlanner(invocation, status, agent);
        planner.requireAnyMember(listed);
        for (ListedHost host : listed) {
            planner.plan(host, hold(invocation.nested()));
        }
        return planner.change(acceptLowerTolerance);
    }

    private List<ListedHost> listedHosts(Invocation invocation) {
        List<NodeEntry> entries = new HostClusterProvisioner(invocation).inventory(hosts, false);
        List<String> names = entries.stream().map(ClusterApplyCommand::name).toList();
        Map<String, String> zoneOf = assignments("--zone", zones);
        Map<String, String> idOf = assignments("--id", ids);
        zoneOf.values().forEach(zone -> ZoneName.requireSameSpelling(ZoneName.requireValid(zone), zoneOf.values()));
        idOf.values().forEach(id -> OptionValueParser.parse("--id", () -> ValueParsers.nodeId(id)));
        Stream.of(spares, zoneOf.keySet(), idOf.keySet())
                .flatMap(Collection::stream)
                .filter(name -> !names.contains(name))
                .forEach(name -> {
                    throw CtlException.usage(name + " is not a listed host", "use one of " + String.join(", ", names));
                });
        return entries.stream()
                .map(entry -> new ListedHost(
                        entry, idOf.get(name(entry)), zoneOf.get(name(entry)), spares.contains(name(entry))))
                .toList();
    }

    private static String name(NodeEntry entry) {
        return SshDestination.parse(entry.ssh().orElseThrow()).host();
    }

    private static Map<String, String> assignments(String option, List<String> given) {
        Map<String, String> values = new HashMap<>();
        for (String assignment : given) {
            String[] parts = assignment.split("=", 2);
            if (parts.length < 2) {
                throw CtlException.usage(option + " " + assignment + " names no host", option + " HOST=" + assignment);
            }
            values.put(parts[0], parts[1]);
        }
        return values;
    }

    private void requireAccessMode(Invocation invocation) {
        if (access != null && invocation.client().whoAmI().isAnybody() == access.isSecured()) {
            throw CtlException.refused(
                    invocation.context().name() + " is not " + access + "; nothing was changed",
                    "specify the cluster's access mode, or change the mode: raftkvctl runbook show access");
        }
    }
}
