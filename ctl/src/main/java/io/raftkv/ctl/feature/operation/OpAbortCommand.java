package io.raftkv.ctl.feature.operation;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.ConfirmationPrompt;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import io.raftkv.ctl.cli.OperationPlans;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.OperationTakeover;
import java.io.IOException;
import java.util.Optional;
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
final class OpAbortCommand extends SingleOperationCommand {
    @Option(
            names = "--as-it-stands",
            description = "Mark the operation as failed without rolling it back. Use this if you repaired"
                    + " the cluster in another way, or if a host that the operation needs is lost.")
    private boolean asItStands;

    @Mixin
    private ChangeOptions change;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        invocation.tolerateOtherCluster();
        Optional<Operation> result = isLocal(invocation) ? abortOwn(invocation) : abortShared(invocation);
        if (result.isEmpty()) {
            return ExitCode.OK;
        }
        Operation ended = result.get();
        CommandReport report = OperationFormatter.of(ListedOperation.ended(ended));
        OperationFormatter.parentAdvice(ended).ifPresent(report::line);
        invocation.print(report);
        return ended.notUndone().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private Optional<Operation> abortOwn(Invocation original) throws IOException {
        try (LockedOperation open =
                OperationRunner.store(original.environment()).open(id, original::warn)) {
            Invocation invocation =
                    original.withRequiredContext(open.operation().begun().context());
            OperationRunner runner = new OperationRunner(invocation);
            new OperationTakeover(invocation, change).reclaim(open, !asItStands);
            Operation operation = open.operation();
            if (operation.ended().isEmpty()
                    && !confirm(invocation, runner.check(operation, () -> plan(invocation, operation)))) {
                return Optional.empty();
            }
            return Optional.of(asItStands ? runner.abandon(open) : runner.abort(invocation.kindOf(operation), open));
        }
    }

    private Optional<Operation> abortShared(Invocation invocation) throws IOException {
        OperationTakeover takeover = new OperationTakeover(invocation, change);
        Operation recorded = takeover.awaitIdle(
                new OperationCatalog(invocation).require(id),
                invocation.context().nodes());
        if (recorded.state(false) == (asItStands ? OperationState.FAILED : OperationState.ABORTED)) {
            return Optional.of(recorded);
        }
        recorded.requireOpen();
        if (!asItStands) {
            return takeover.abort(recorded);
        }
        return confirm(invocation, OperationPlans.abandonment(recorded))
                ? Optional.of(takeover.abandon(recorded))
                : Optional.empty();
    }

    private Plan plan(Invocation invocation, Operation operation) {
        if (asItStands) {
            return OperationPlans.abandonment(operation);
        }
        OperationKind kind = invocation.kindOf(operation);
        return operation.aborting()
                ? OperationPlans.rollback(kind, operation)
                : OperationPlans.checkedRollback(kind, operation);
    }

    private boolean confirm(Invocation invocation, Plan plan) throws IOException {
        return new ConfirmationPrompt(invocation, change).showConsequences().confirm(plan);
    }
}
