package io.raftkv.ctl.feature.operation;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.SharedOperations;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.StoredOperation;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl op list}, which lists this user's operations and those of the cluster. */
@Command(
        name = "list",
        description = {
            "List operations, newest first.",
            "The list has your operations on this machine, and every administrator's operations on the selected cluster."
                    + " Restores and recoveries are also read from the nodes' hosts, over SSH.",
            "Exits with code 11 if an operation journal (the file that records an operation's steps) is corrupt."
        },
        footer = {"raftkvctl op list", "raftkvctl op list --unfinished"})
final class OpListCommand extends CtlCommand {
    @Option(names = "--unfinished", description = "Show only operations that are running or were interrupted.")
    private boolean unfinishedOnly;

    @Option(names = "--local", description = "Read only your journals on this machine.")
    private boolean localOnly;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        invocation.tolerateOtherCluster();
        List<StoredOperation> journals = invocation.journals().list();
        OperationCatalog catalog = new OperationCatalog(invocation);
        Optional<SharedOperations> cluster = Optional.empty();
        List<KnownOperation> known = List.of();
        if (!localOnly && hasContext(invocation)) {
            cluster = catalog.readCluster();
            known = catalog.withJournals(
                    catalog.readHosts(invocation.context().nodes()).mergedWith(cluster.orElse(SharedOperations.NONE)));
        }
        List<ListedOperation> listed = ListedOperation.merge(journals, known).stream()
                .filter(each ->
                        !unfinishedOnly || each.stored().isUnfinished() || each.state() == OperationState.DAMAGED)
                .toList();
        CommandReport report = OperationFormatter.list(
                listed,
                (unfinishedOnly ? "there is no unfinished operation" : "no operation was started") + " on this machine"
                        + (cluster.isPresent() ? " or recorded in the cluster" : ""));
        if (!localOnly && cluster.isEmpty() && !listed.isEmpty()) {
            report.line("the cluster's records could not be read, so other administrators' operations may be missing");
        }
        invocation.print(report);
        journals.forEach(each -> each.problem().ifPresent(invocation::warn));
        return journals.stream().allMatch(each -> each.operation().isPresent()) ? ExitCode.OK : ExitCode.DAMAGED;
    }

    /** Returns false if no usable context is selected, in which case the journals are still shown. */
    static boolean hasContext(Invocation invocation) {
        return BestEffort.get(invocation::context).isPresent();
    }
}
