package io.raftkv.ctl.feature.context;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.ctl.base.cluster.HostRecord;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.SshDestination;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** Implements {@code raftkvctl context publish}. */
@Command(
        name = "publish",
        description = {
            "Record this context's hosts in the cluster, for other administrators.",
            "Each member's SSH host and port, service and data directory are recorded for 'raftkvctl context sync'."
                    + " The 'join' and 'cluster create' commands record new hosts automatically."
        },
        footer = {"raftkvctl context publish --dry-run", "raftkvctl context publish"})
final class ContextPublishCommand extends SetupCommand {

    private record PublishResult(List<String> recorded, List<String> skipped) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        Context context = invocation.context();
        ClusterInventory cluster = ClusterInventory.fetch(invocation, invocation.client(), context);
        Map<String, HostRecord> changed = new TreeMap<>();
        List<String> steps = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (NodeStatus member : cluster.status().members()) {
            String id = member.id();
            cluster.status().requireCurrentHost(id);
            Optional<HostRecord> recorded = cluster.recordOf(member).map(ClusterRecord::value);
            Optional<HostRecord> own = context.node(id)
                    .flatMap(entry -> HostRecord.of(entry, member.address()))
                    .or(() -> recorded);
            if (own.isEmpty() || own.get().invalidField().isPresent()) {
                skipped.add(id);
                invocation.warn(id + " is skipped: "
                        + own.flatMap(HostRecord::invalidField)
                                .map(field -> "its " + field + " is not valid in a host record")
                                .orElse("the context has no SSH host for the node")
                        + ". To edit the node: raftkvctl context set --help");
            } else if (!own.equals(recorded)) {
                changed.put(id, own.get());
                steps.add("record " + id + ": " + describe(own.get())
                        + recorded.filter(old -> old.invalidField().isEmpty())
                                .map(old -> ", instead of " + describe(old))
                                .orElse(""));
            }
        }
        Plan plan = new Plan("Record the hosts of " + context.name(), steps, List.of());
        return Change.printing(invocation, plan.unless(steps.isEmpty()), Consent.ALWAYS, () -> {
            changed.forEach(cluster.leader()::put);
            List<String> ids = List.copyOf(changed.keySet());
            invocation.print(CommandReport.of("HostsRecorded", new PublishResult(ids, skipped))
                    .line(
                            ids.isEmpty()
                                    ? "no host record was changed"
                                    : "recorded the hosts of " + String.join(", ", ids))
                    .names(ids));
            return skipped.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
        });
    }

    private static String describe(HostRecord record) {
        return "ssh=" + new SshDestination(null, record.host(), record.port()) + ",service=" + record.service()
                + ",data_dir=" + record.dataDir();
    }
}
