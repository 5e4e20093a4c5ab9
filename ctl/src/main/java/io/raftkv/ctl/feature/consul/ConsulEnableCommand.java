package io.raftkv.ctl.feature.consul;

import io.raftkv.api.cluster.ConsulSettings;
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
            "Exits with code 9 if an operation holds the operation lease."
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
            throw CtlException.usage(
                    "--datacenter must have 1 to 64 lowercase letters, digits, - or _, not '" + datacenter + "'");
        }
        Optional<String> current =
                Optional.ofNullable(invocation.client().consulSettings().datacenter());
        String name = datacenter != null ? datacenter : current.orElse(ConsulSettings.DEFAULT_DATACENTER);
        CommandReport result = ConsulStatusCommand.report(new ConsulSettings(true, name));
        if (current.equals(Optional.of(name))) {
            invocation.info("nothing to change");
            return Change.none(invocation, result);
        }

        String cluster = invocation.context().name();
        Plan plan = current.map(old -> renamePlan(cluster, old, name)).orElseGet(() -> enablePlan(cluster, name));
        return Change.of(invocation, plan, Consent.IRREVERSIBLE, () -> {
            invocation.client().enableConsul(name);
            return result;
        });
    }

    private static Plan enablePlan(String cluster, String name) {
        return new Plan(
                "Enable the Consul API in " + cluster,
                List.of("serve /v1/ on every node's HTTP port, with datacenter " + name + "; no node is restarted"),
                List.of("NO ROLLBACK: the API cannot be disabled"));
    }

    private static Plan renamePlan(String cluster, String oldName, String name) {
        return new Plan(
                "Rename the Consul datacenter of " + cluster,
                List.of("change the datacenter from " + oldName + " to " + name),
                List.of("requests that specify datacenter " + oldName + " will fail, so their clients may lose locks"));
    }
}
