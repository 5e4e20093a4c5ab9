package io.raftkv.ctl.feature.consul;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.ConsulSettings;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.ConsulAdminClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl consul enable}. */
@Command(
        name = "enable",
        description = {
            "Serve Consul's API for keys, sessions and transactions under /v1/.",
            "No restart is needed. The API cannot be disabled again, and enabling it prevents a downgrade to a"
                    + " version without the API. To rename the datacenter, repeat the command with --datacenter.",
            "Exits with code 6 if a member is too old, or 9 if an operation holds the operation lease."
        },
        footer = {"raftkvctl consul enable --dry-run", "raftkvctl consul enable --datacenter east"})
final class ConsulEnableCommand extends SetupCommand {
    @Option(
            names = "--datacenter",
            paramLabel = "NAME",
            description = "Datacenter name that clients may specify (default: the current name, initially '"
                    + ConsulSettings.DEFAULT_DATACENTER + "').")
    private String datacenter;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        if (datacenter != null && !ConsulSettings.isValidDatacenter(datacenter)) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "--datacenter must have 1 to 64 lowercase letters, digits, - or _, not '" + datacenter + "'");
        }
        ConsulAdminClient consul = new ConsulAdminClient(invocation.client());
        Optional<String> current = consul.settings().map(ConsulSettings::datacenter);
        String name = datacenter != null ? datacenter : current.orElse(ConsulSettings.DEFAULT_DATACENTER);
        CommandReport result = ConsulStatusCommand.report(new ConsulSettings(true, name));
        if (current.equals(Optional.of(name))) {
            invocation.info("nothing to change");
            return Change.none(invocation, result);
        }
        if (current.isEmpty()) {
            requireCurrentMembers(invocation);
        }
        String cluster = invocation.context().name();
        Plan plan = current.map(old -> renamePlan(cluster, old, name)).orElseGet(() -> enablePlan(cluster, name));
        return Change.of(invocation, plan, Consent.IRREVERSIBLE, () -> {
            consul.enable(name);
            return result;
        });
    }

    /** Names the older members before the prompt. An older agent itself would report only an unknown path. */
    private static void requireCurrentMembers(Invocation invocation) {
        ClusterStatus status = invocation.clusterProbe().collect();
        List<String> outdated = status.members().stream()
                .filter(node -> node.isUp() && isOutdated(invocation.agentOf(status, node)))
                .map(NodeStatus::id)
                .toList();
        if (!outdated.isEmpty()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the agent on " + String.join(", ", outdated) + " is too old for the Consul API",
                    "upgrade every member first: raftkvctl runbook show upgrade");
        }
    }

    private static boolean isOutdated(AgentClient agent) {
        try {
            return new ConsulAdminClient(agent).settings().isEmpty();
        } catch (CtlException unavailable) {
            return false; // the leader checks all members, including those that are down
        }
    }

    private static Plan enablePlan(String cluster, String name) {
        return new Plan(
                "Enable the Consul API in " + cluster,
                List.of("serve /v1/ on every node's HTTP port, with datacenter " + name + "; no node is restarted"),
                List.of(
                        "NO ROLLBACK: this change is permanent and prevents a downgrade to version 1.1",
                        "version 1.1 of the CLI cannot read later backups, so update it on the hosts that create them"));
    }

    private static Plan renamePlan(String cluster, String oldName, String name) {
        return new Plan(
                "Rename the Consul datacenter of " + cluster,
                List.of("change the datacenter from " + oldName + " to " + name),
                List.of("requests that specify datacenter " + oldName + " will fail, so their clients may lose locks"));
    }
}
