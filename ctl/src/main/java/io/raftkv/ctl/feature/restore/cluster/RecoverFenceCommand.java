package io.raftkv.ctl.feature.restore.cluster;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.HostRecord;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.SshDestination;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.service.diagnosis.FormerHost;
import io.raftkv.ctl.service.diagnosis.FormerHostClient;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code raftkvctl recover fence}. Fencing is never automatic, because a rehearsal's former hosts are the
 * production cluster. The command needs no journal, because each host is fenced independently and idempotently.
 */
@Command(
        name = "fence",
        description = {
            "Shut down a lost cluster's hosts that return after 'recover cluster'.",
            "Disables and stops the agent over SSH, and moves its data directory aside. Nothing is deleted. A host is"
                    + " changed only if it has the old cluster's data. To confirm, type the context's name or pass it"
                    + " to --confirm.",
            "After a rehearsal, the former hosts are your production cluster: use --forget instead.",
            "Exits with code 3 if a host could not be checked or fenced. You can safely repeat the command."
        },
        footer = {
            "raftkvctl recover fence --dry-run",
            "raftkvctl recover fence kv1 kv2 --confirm prod",
            "raftkvctl recover fence --forget"
        })
public final class RecoverFenceCommand extends ChangeCommand {
    @Parameters(arity = "0..*", paramLabel = "HOST", description = "Former hosts (default: all recorded hosts).")
    private List<String> names = List.of();

    @Option(names = "--forget", description = "Only delete the hosts' records, so that 'doctor' stops checking them.")
    private boolean forget;

    @Option(names = "--ssh-user", paramLabel = "USER", description = "SSH user (default: as for the current nodes).")
    private String sshUser;

    /** @param failed the hosts that may still run the old cluster */
    private record HostsFenced(List<String> fenced, List<String> setAside, List<String> failed) {}

    private record HostsForgotten(List<String> forgotten) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        invocation.tolerateOtherCluster();
        ClusterStatus status = invocation.clusterProbe().collectWithRetry();
        if (!status.hasLeader() || status.clusterId() == null || status.epoch() == null) {
            throw new CtlException(
                    ExitCode.NO_LEADER,
                    "no leader of " + status.name()
                            + " responded, so the former hosts may have the only working cluster; nothing was changed",
                    command("raftkvctl doctor --context %s", status.name()));
        }
        List<FormerHost> hosts = select(new FormerHostClient(invocation.client()).list(), status.name());
        return forget ? forget(invocation, hosts) : fence(invocation, status, hosts);
    }

    private List<FormerHost> select(List<FormerHost> recorded, String context) {
        if (recorded.isEmpty()) {
            throw CtlException.notFound(
                    context + " has no record of former hosts", "raftkvctl runbook show total-loss");
        }
        for (String name : names) {
            if (recorded.stream().noneMatch(host -> host.name().equals(name))) {
                throw CtlException.notFound(
                        name + " is not a former host of " + context,
                        "former hosts: " + FormerHost.names(recorded, ", "));
            }
        }
        return recorded.stream()
                .filter(host -> names.isEmpty() || names.contains(host.name()))
                .toList();
    }

    private Change forget(Invocation invocation, List<FormerHost> hosts) throws IOException {
        String listed = FormerHost.names(hosts, ", ");
        Plan plan = new Plan(
                "Forget former hosts of " + invocation.context().name(),
                List.of("delete the records of " + listed),
                List.of("the hosts are NOT FENCED, and doctor no longer reports them if they run the old cluster"));
        return Change.of(invocation, plan, Consent.IRREVERSIBLE, () -> {
            hosts.forEach(new FormerHostClient(invocation.client())::delete);
            List<String> forgotten = hosts.stream().map(FormerHost::name).toList();
            return CommandReport.of("HostsForgotten", new HostsForgotten(forgotten))
                    .names(forgotten)
                    .line("doctor no longer checks " + listed);
        });
    }

    private Change fence(Invocation invocation, ClusterStatus status, List<FormerHost> hosts) throws IOException {
        List<FenceTarget> targets = new ArrayList<>();
        List<FormerHost> failed = new ArrayList<>();
        for (FormerHost host : hosts) {
            NodeEntry entry = OptionValueParser.parse(() -> entry(invocation.context(), host));
            try {
                FenceTarget.inspect(invocation, status, host, entry)
                        .ifPresentOrElse(
                                targets::add,
                                () -> invocation.info(host.name() + " is skipped: " + entry.dataDirectory()
                                        + " has no data of the old cluster"));
            } catch (IOException | CtlException e) {
                failed.add(host);
                invocation.warn(host.name() + " could not be checked: " + ErrorMessages.of(e));
            }
        }
        Plan plan = targets.isEmpty() ? Plan.NONE : plan(status.name(), targets);
        return Change.printing(
                        invocation,
                        plan,
                        Consent.byName(status.name()).showingConsequences(),
                        () -> fence(invocation, status, targets, failed))
                .preview(() -> {
                    invocation.print(plan.report());
                    return failed.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
                });
    }

    private ExitCode fence(
            Invocation invocation, ClusterStatus status, List<FenceTarget> targets, List<FormerHost> failed) {
        List<FenceTarget> fenced = new ArrayList<>();
        for (FenceTarget target : targets) {
            try {
                target.fence(invocation.cluster().timeouts());
                fenced.add(target);
            } catch (IOException | CtlException e) {
                failed.add(target.host());
                invocation.warn("fencing " + target.host().name() + " did not complete: " + ErrorMessages.of(e));
            }
        }
        invocation.print(report(status.name(), fenced, failed));
        return failed.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    /** Uses the current nodes' login, because the SSH user and sudo differ between administrators. */
    private NodeEntry entry(Context context, FormerHost host) {
        Optional<NodeEntry> current =
                context.nodes().stream().filter(node -> node.ssh().isPresent()).findFirst();
        String user = sshUser != null
                ? sshUser
                : current.flatMap(NodeEntry::ssh)
                        .map(ssh -> SshDestination.parse(ssh).user())
                        .orElse(null);
        HostRecord location = host.location();
        return new NodeEntry(
                host.name(),
                host.http(),
                Optional.of(new SshDestination(user, location.host(), location.port()).toString()),
                Optional.of(location.service()),
                Optional.of(Path.of(location.dataDir())),
                current.map(NodeEntry::sudo).orElse(true));
    }

    private static Plan plan(String context, List<FenceTarget> targets) {
        return new Plan(
                "Fence former hosts of " + context + ": "
                        + FormerHost.names(
                                targets.stream().map(FenceTarget::host).toList(), ", "),
                targets.stream().map(FenceTarget::describe).toList(),
                List.of(
                        "if " + context + " is only a rehearsal, this SHUTS DOWN PRODUCTION; use --forget instead",
                        "clients that still use these hosts fail until they use the nodes of " + context,
                        "writes that only the old cluster has are not merged; they remain in the data that is moved aside"));
    }

    private static CommandReport report(String context, List<FenceTarget> fenced, List<FormerHost> failed) {
        List<String> hosts = fenced.stream().map(target -> target.host().name()).toList();
        List<String> aside = fenced.stream()
                .map(target -> target.host().name() + ":" + target.aside())
                .toList();
        CommandReport report = CommandReport.of(
                        "HostsFenced",
                        new HostsFenced(
                                hosts,
                                aside,
                                failed.stream().map(FormerHost::name).toList()))
                .names(hosts)
                .line(hosts.isEmpty() ? "no host was fenced" : "fenced " + String.join(", ", hosts));
        aside.forEach(path -> report.line("  set aside  ", path));
        return failed.isEmpty()
                ? report
                : report.line("  to retry the remaining hosts: " + FormerHost.fenceCommand(context, failed));
    }
}
