package io.raftkv.ctl.feature.context;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextFile;
import io.raftkv.ctl.base.context.LearnedClusterIds;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl context sync}. */
@Command(
        name = "sync",
        description = {
            "Update a context from its cluster, or create a context from one host.",
            "New members are added, and nodes that are not members are removed, unless an unfinished operation needs them."
                    + " You must confirm each new or changed SSH destination, because it comes from the cluster. Exits with code 3 if a member was skipped."
        },
        footer = {
            "raftkvctl context sync --dry-run",
            "raftkvctl context sync",
            "raftkvctl context sync prod --host admin@kv1"
        })
final class ContextSyncCommand extends SetupCommand {
    @Mixin
    private ContextArgument argument;

    @Option(
            names = "--host",
            paramLabel = "TARGET",
            description = "Create the context from this member's SSH destination, and log in. The SSH user needs sudo.")
    private String host;

    @Option(
            names = "--discover",
            paramLabel = "HOST",
            split = ",",
            description = "Works like --host with the first of these hosts that has a member, and is safe to repeat."
                    + " If the context exists, it is updated, after a new login if its token is no longer valid.")
    private List<String> candidates = List.of();

    @Option(
            names = "--keep-hosts",
            description = "Only add and remove nodes. Use this option if you have your own SSH aliases.")
    private boolean keepHosts;

    private record SyncResult(String name, List<String> changes, List<String> skipped) {}

    /** Has its own code, so that a script can create the cluster in this case only. */
    private static final class NoMemberException extends CtlException {
        private static final long serialVersionUID = 1L;

        NoMemberException(String name) {
            super(
                    ExitCode.NOT_FOUND,
                    "no reachable host has a member",
                    command("to create a cluster: raftkvctl cluster create HOST... --name %s --package FILE", name));
        }

        @Override
        public String code() {
            return "NO_MEMBER";
        }
    }

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        if (host == null && candidates.isEmpty()) {
            return update(invocation);
        }
        String name = argument.name(invocation)
                .orElseThrow(() -> CtlException.usage(
                        "the new context needs a name",
                        command("raftkvctl context sync NAME --host %s", host == null ? candidates.get(0) : host)));
        boolean exists = invocation.contextStore().writable().context(name).isPresent();
        if (host == null) {
            return exists ? logInAndUpdate(invocation.withContext(name)) : discover(invocation, name);
        }
        if (exists) {
            throw CtlException.refused(
                    "there is already a context '" + name + "'",
                    "to update it: " + command("raftkvctl context sync %s", name)
                            + "; to log in again: raftkvctl login --host NODE");
        }
        return create(invocation, name, new SeedHost(invocation, host));
    }

    private Change discover(Invocation invocation, String name) throws IOException {
        List<CtlException> failures = new ArrayList<>();
        for (String candidate : candidates) {
            Optional<SeedHost> seed = BestEffort.find(
                    () -> Optional.of(new SeedHost(invocation, candidate)).filter(SeedHost::hasMember));
            try {
                if (seed.isPresent()) {
                    return create(invocation, name, seed.get());
                }
            } catch (CtlException failure) {
                failures.add(failure);
            }
        }
        throw failures.isEmpty() ? new NoMemberException(name) : failures.get(0);
    }

    private Change logInAndUpdate(Invocation invocation) throws IOException {
        try {
            invocation.client().whoAmI();
        } catch (CtlException failure) {
            if (failure.exitCode() != ExitCode.ACCESS_DENIED) {
                throw failure;
            }
            Plan plan = new Plan(
                    "Log in to " + invocation.context().name(),
                    List.of("obtain a personal admin token from a member's host"),
                    List.of());
            return Change.printing(invocation, plan, Consent.NOT_NEEDED, () -> {
                invocation.login().viaAnyHost();
                return update(invocation).run();
            });
        }
        return update(invocation);
    }

    private Change update(Invocation original) throws IOException {
        Context stored = argument.stored(original);
        Invocation invocation = original.withContext(stored.name());
        ClusterInventory cluster = ClusterInventory.fetch(invocation, invocation.client(), invocation.context());
        requireOneCluster(cluster.status());
        ContextSyncPlan plan = new ContextSyncPlanner(stored, cluster).plan(keepHosts);
        warn(invocation, cluster, plan);
        if (plan.steps().isEmpty()) {
            return Change.printing(invocation, Plan.NONE, Consent.NOT_NEEDED, () -> report(invocation, plan));
        }
        return change(invocation, "Update context " + stored.name(), plan, () -> {
            invocation.contextStore().writable().with(plan.context()).save();
            return report(invocation, plan);
        });
    }

    /** A host that was reused for another cluster must not redirect the context to that cluster. */
    private static void requireOneCluster(ClusterStatus status) {
        status.nodes().stream()
                .filter(node -> node.cluster() != null && !node.cluster().startsWith(status.clusterId() + "/"))
                .findFirst()
                .ifPresent(node -> {
                    throw CtlException.refused(
                            node.id() + " and " + status.leader() + " belong to different clusters",
                            "remove the other cluster's node: "
                                    + command("raftkvctl context set %s --remove-node ID", status.name()));
                });
    }

    private Change create(Invocation invocation, String name, SeedHost seed) throws IOException {
        Context initial = seed.context(name);
        NodeEntry node = initial.nodes().get(0);
        ClusterInventory cluster = seed.inventory(initial);
        if (cluster.status().member(node.id()).isEmpty()) {
            throw CtlException.refused(
                    node.id() + " is not a member",
                    "specify the host of " + cluster.status().leader());
        }
        if (host == null) {
            requireNoOtherContext(invocation, name, cluster.status().clusterId());
        }
        ContextSyncPlan others = new ContextSyncPlanner(initial, cluster).plan(true);
        List<String> steps = new ArrayList<>(List.of("add " + node.id() + ": " + ContextSyncPlanner.describe(node)));
        steps.addAll(others.steps());
        steps.addAll(seed.loginSteps());
        ContextSyncPlan plan = new ContextSyncPlan(others.context(), steps, others.skipped(), true);
        warn(invocation, cluster, plan);
        return change(invocation, "Create context " + name, plan, () -> {
            ContextFile file = invocation.contextStore().writable().with(plan.context());
            (file.contexts().size() == 1 ? file.withCurrent(name) : file).save();
            seed.logIn(plan.context());
            return report(invocation, plan);
        });
    }

    /** A script that gives a known cluster a new name has probably been copied, and still lists that cluster's hosts. */
    private static void requireNoOtherContext(Invocation invocation, String name, String clusterId) {
        LearnedClusterIds learned = LearnedClusterIds.of(invocation.environment());
        for (Context other : invocation.contextStore().contexts()) {
            if (learned.expected(other).equals(Optional.of(clusterId))) {
                throw CtlException.refused(
                        "these hosts belong to the cluster of context " + other.name() + "; nothing was changed",
                        "list the hosts of " + name + ", or use the name " + other.name());
            }
        }
    }

    private static void warn(Invocation invocation, ClusterInventory cluster, ContextSyncPlan plan) {
        if (cluster.records().isEmpty()) {
            invocation.warn("the host records were not read: they require an admin token and agents that support them");
        } else if (cluster.status().members().stream()
                .anyMatch(member -> cluster.recordOf(member).isEmpty()
                        && plan.context()
                                .node(member.id())
                                .flatMap(NodeEntry::ssh)
                                .isPresent())) {
            invocation.info("some members have no host record; to record their hosts: raftkvctl context publish");
        }
        cluster.inUse()
                .forEach(host -> invocation.info(
                        host.id() + " is not a member, but an unfinished operation needs it in the inventory"));
        plan.skipped()
                .forEach(reason -> invocation.warn(reason
                        + ". To specify the node yourself: raftkvctl context set --node id=ID,http=URL,ssh=HOST,sudo=true;"
                        + " then: raftkvctl context publish"));
    }

    private static Change change(
            Invocation invocation, String title, ContextSyncPlan sync, Change.Action<ExitCode> action) {
        Plan plan = new Plan(title, sync.steps(), List.of());
        if (!sync.changesHosts()) {
            return Change.printing(invocation, plan, Consent.NOT_NEEDED, action);
        }
        String risk = "later commands log in to these hosts and change them as root; check that the hosts are yours";
        return Change.printing(invocation, plan.withConsequences(List.of(risk)), Consent.YES, action);
    }

    private static ExitCode report(Invocation invocation, ContextSyncPlan plan) {
        String name = plan.context().name();
        plan.steps().forEach(invocation::success);
        invocation.print(CommandReport.of("ContextSynced", new SyncResult(name, plan.steps(), plan.skipped()))
                .line(
                        "context ",
                        name,
                        plan.skipped().isEmpty() ? " is up to date" : " is up to date, except for the skipped members")
                .name(name));
        return plan.skipped().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }
}
