package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextFile;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Defines the {@code cluster create} and {@code cluster destroy} operations as membership changes in which all nodes
 * join or all nodes leave.
 */
public final class ClusterLifecycleOperation extends MemberChangeOperation {
    public ClusterLifecycleOperation(Invocation invocation) {
        super("cluster", invocation);
    }

    private record ClusterChangeResult(String cluster, List<String> created, List<String> destroyed, long durationMs) {}

    @Override
    String title(MemberChangeParameters change) {
        return isCreation(change)
                ? "Create the cluster " + change.cluster() + " of " + String.join(", ", change.joiningIds())
                : "DESTROY the cluster " + change.cluster();
    }

    static CommandReport existing(String cluster) {
        return CommandReport.of("ClusterChanged", new ClusterChangeResult(cluster, List.of(), List.of(), 0))
                .line(cluster, " already exists");
    }

    private static boolean isCreation(MemberChangeParameters change) {
        return change.departures().isEmpty();
    }

    @Override
    List<Step> steps(MemberChangeSteps members) {
        if (!isCreation(members.change())) {
            return Stream.concat(members.destroySteps().stream(), credentialDeletions(members.change()).stream())
                    .toList();
        }
        List<Step> steps = new ArrayList<>(List.of(contextStep(members.change())));
        if (members.change().closed() == null) {
            steps.addAll(members.createSteps(List.of()));
            return steps;
        }
        SecureBootstrapSteps secureSteps = new SecureBootstrapSteps(invocation, members.change(), members.operation());
        steps.add(secureSteps.caStep());
        steps.addAll(members.createSteps(secureSteps.credentialSteps()));
        steps.add(secureSteps.loginStep());
        return steps;
    }

    @Override
    Consent consent(MemberChangeParameters change) {
        return isCreation(change)
                ? Consent.YES
                : Consent.byName(change.cluster()).showingConsequences();
    }

    @Override
    void execute(MemberChangeParameters change, Procedure procedure, String id, Runnable onConfirmed)
            throws IOException {
        if (!isCreation(change)) {
            super.execute(change, procedure, id, onConfirmed);
            return;
        }
        ContextStep context = contextStep(change);
        if (change.closed() != null) {
            invocation.certificates(change.cluster()).ensureAuthority(); // the context refers to the CA file
        }
        if (change.closed() != null || !context.isComplete()) { // an earlier cluster's token is not valid
            context.execute(ProgressListener.NONE);
        }
        Invocation created = invocation.withRequiredContext(change.cluster());
        ClusterLifecycleOperation kind = new ClusterLifecycleOperation(created);
        created.print(
                kind.report(new OperationRunner(created).execute(kind, kind.procedure(change, id), id, onConfirmed)));
    }

    /**
     * Returns the steps that need the lease. A cluster that does not exist yet cannot grant a lease, and one that is
     * being destroyed can grant it only before it stops.
     */
    @Override
    public LeasePolicy lease(MemberChangeParameters parameters) {
        return isCreation(parameters) ? LeasePolicy.NONE : new LeasePolicy(step -> step == 1, true, false);
    }

    @Override
    public boolean isShared(MemberChangeParameters parameters) {
        return isCreation(parameters);
    }

    @Override
    public boolean replacesCluster(MemberChangeParameters parameters) {
        return isShared(parameters);
    }

    @Override
    public Optional<Adoption> adoption() {
        return Optional.empty();
    }

    @Override
    public void cleanUp(Operation ended) {
        super.cleanUp(ended);
        MemberChangeParameters change = parameters(ended);
        if (change.closed() != null) {
            new SecureBootstrapSteps(invocation, change, ended.id()).cleanUp();
        }
    }

    @Override
    public CommandReport report(Operation done) {
        MemberChangeParameters change = parameters(done);
        long millis = Math.max(0, done.lastMillis() - done.begun().atMillis());
        CommandReport report = CommandReport.of(
                "ClusterChanged",
                new ClusterChangeResult(change.cluster(), change.joiningIds(), change.leavingIds(), millis));
        String time = "  " + HumanDuration.formatMillis(millis);
        if (isCreation(change)) {
            report.line(change.cluster(), " is running with nodes " + String.join(", ", change.joiningIds()), time);
            if (change.closed() != null) {
                Path ca = invocation.certificates(change.cluster()).caFile();
                report.line("  the cluster is secured: a client needs " + ca
                                + " and a token from raftkvctl token create")
                        .line("  the CA's private key exists only in " + ca.getParent()
                                + "; to keep a copy: raftkvctl kit create FILE");
            }
            return report.line(command("  next: raftkvctl --context %s status", change.cluster()))
                    .names(change.joiningIds());
        }
        report.line(change.cluster(), " is destroyed", time);
        change.departures().stream()
                .filter(leavingNode -> leavingNode.aside() != null)
                .forEach(leavingNode -> report.line("  set aside  ", leavingNode.id() + ":" + leavingNode.aside()));
        return report.names(change.leavingIds());
    }

    private ContextStep contextStep(MemberChangeParameters change) {
        Context context = context(change.cluster(), change.joiningEntries());
        if (change.closed() != null) {
            Path ca = invocation.certificates(change.cluster()).caFile();
            context = context.withTls(new ClientTlsFiles(Optional.of(ca), Optional.empty(), Optional.empty()));
        }
        return new ContextStep("write the context " + change.cluster(), invocation, context);
    }

    static Context context(String name, List<NodeEntry> nodes) {
        return Context.of(name, nodes.stream().map(NodeEntry::http).toList()).withNodes(nodes);
    }

    /**
     * Writes the context that all other steps use to reach the hosts. The context is written before the operation
     * begins and removed on rollback. A context left by a destroyed cluster on the same hosts may differ in whether it
     * uses HTTPS.
     */
    record ContextStep(String name, Invocation invocation, Context context) implements Step {
        @Override
        public boolean isComplete() {
            return stored().filter(existing -> isSecure(existing) == isSecure(context))
                    .isPresent();
        }

        private Optional<Context> stored() {
            return invocation.contextStore().writable().context(context.name());
        }

        private static boolean isSecure(Context context) {
            return context.nodes().stream()
                    .anyMatch(node -> Endpoint.parse(node.http()).secure());
        }

        @Override
        public boolean hasPriorEffect() {
            return true;
        }

        @Override
        public void execute(ProgressListener listener) {
            Context written = new Context(
                    context.name(),
                    stored().filter(Context::isProtected).isPresent(),
                    context.clusterId(),
                    context.endpoints(),
                    context.tokenFile(),
                    context.tls(),
                    context.nodes(),
                    stored().flatMap(Context::prometheus));
            ContextFile file = invocation.contextStore().writable().with(written);
            (file.contexts().size() == 1 ? file.withCurrent(context.name()) : file).save();
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            invocation.contextStore().writable().without(context.name()).save();
            return UndoResult.UNDONE;
        }
    }
}
