package io.raftkv.ctl.feature.operation;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import io.raftkv.ctl.cli.OperationPlans;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.OperationTakeover;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl op abort}, which rolls back or abandons an interrupted operation. */
@Command(
        name = "abort",
        description = {
            "Roll back an interrupted operation by undoing its steps in reverse order.",
            "Exits with code 3 if a step could not be rolled back, 4 if there is no such operation,"
                    + " 6 if it has already finished, or 9 if a process is still running it."
        },
        footer = {
            "raftkvctl op abort 9f2c41d7",
            "# Mark the operation as failed without rolling it back",
            "raftkvctl op abort 9f2c41d7 --as-it-stands"
        })
final class OpAbortCommand extends ChangeCommand {
    @Mixin
    private OperationArgument argument;

    @Option(
            names = "--as-it-stands",
            description = "Mark the operation as failed without rolling it back. Use this if you repaired"
                    + " the cluster in another way, or if a host that the operation needs is lost.")
    private boolean asItStands;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        invocation.tolerateOtherCluster();
        return argument.isLocal(invocation) ? abortOwn(invocation) : abortShared(invocation);
    }

    private static ExitCode print(Invocation invocation, Operation ended) {
        CommandReport report = OperationFormatter.of(ListedOperation.ended(ended));
        OperationFormatter.parentAdvice(ended).ifPresent(report::line);
        invocation.print(report);
        return ended.notUndone().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private Change abortOwn(Invocation original) throws IOException {
        LockedOperation open = hold(original.journals().open(argument.id, original::warn));
        Invocation invocation =
                original.withRequiredContext(open.operation().begun().context());
        OperationRunner runner = new OperationRunner(invocation);
        new OperationTakeover(invocation).reclaim(open, !asItStands);
        Operation operation = open.operation();
        if (!hasEndedAsRequested(operation)) {
            operation.requireOpen();
        }
        Plan plan =
                operation.ended().isPresent() ? Plan.NONE : runner.check(operation, () -> plan(invocation, operation));
        return Change.printing(invocation, plan, Consent.IRREVERSIBLE, () -> {
            Operation ended = asItStands ? runner.abandon(open) : runner.abort(invocation.kindOf(operation), open);
            return print(invocation, ended);
        });
    }

    private boolean hasEndedAsRequested(Operation operation) {
        return operation.state(false) == (asItStands ? OperationState.FAILED : OperationState.ABORTED);
    }

    private Change abortShared(Invocation invocation) throws IOException {
        OperationTakeover takeover = new OperationTakeover(invocation);
        Operation recorded = takeover.awaitIdle(
                new OperationCatalog(invocation).require(argument.id),
                invocation.context().nodes());
        if (hasEndedAsRequested(recorded)) {
            return Change.printing(invocation, Plan.NONE, Consent.NOT_NEEDED, () -> print(invocation, recorded));
        }
        recorded.requireOpen();
        if (!asItStands) {
            return takeover.abort(recorded, ended -> print(invocation, ended));
        }
        return Change.printing(
                invocation,
                OperationPlans.abandonment(recorded),
                Consent.IRREVERSIBLE,
                () -> print(invocation, takeover.abandon(recorded)));
    }

    private Plan plan(Invocation invocation, Operation operation) {
        if (asItStands) {
            return OperationPlans.abandonment(operation);
        }
        OperationKind<?> kind = invocation.kindOf(operation);
        return operation.aborting()
                ? OperationPlans.rollback(kind, operation)
                : OperationPlans.checkedRollback(kind, operation);
    }
}
