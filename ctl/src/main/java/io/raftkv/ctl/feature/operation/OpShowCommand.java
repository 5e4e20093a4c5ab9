package io.raftkv.ctl.feature.operation;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.StoredOperation;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationAdvice;
import io.raftkv.ctl.cli.OperationCatalog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code raftkvctl op show}, which shows an operation and its steps. */
@Command(
        name = "show",
        description = "Show who started an operation, the state of each step, and how to continue.",
        footer = {"raftkvctl op show 9f2c41d7"})
final class OpShowCommand extends CtlCommand {
    @Mixin
    private OperationArgument argument;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        invocation.tolerateOtherCluster();
        invocation.print(argument.isLocal(invocation) ? showOwn(invocation) : showShared(invocation));
        return ExitCode.OK;
    }

    private CommandReport showOwn(Invocation invocation) throws IOException {
        StoredOperation stored = invocation.journals().read(argument.id);
        if (stored.operation().isEmpty()) {
            throw new CtlException(ExitCode.DAMAGED, stored.problem().orElseThrow());
        }
        List<KnownOperation> shared = new ArrayList<>();
        if (stored.isUnfinished() && stored.pid().isEmpty() && OpListCommand.hasContext(invocation)) {
            shared.addAll(new OperationCatalog(invocation).listIncludingHosts());
            shared.removeIf(known -> !known.id().equals(argument.id));
        }
        return OperationFormatter.of(
                ListedOperation.merge(List.of(stored), shared).get(0));
    }

    private CommandReport showShared(Invocation invocation) {
        KnownOperation known = new OperationCatalog(invocation).require(argument.id);
        CommandReport report = OperationFormatter.of(ListedOperation.of(known, Optional.empty()));
        return known.isInterrupted()
                ? report.line(
                        "  next: ",
                        new OperationAdvice(invocation).nextStep(known).text())
                : report;
    }
}
