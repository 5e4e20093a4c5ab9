package io.raftkv.ctl.feature.operation;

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

/** Implements {@code raftkvctl op resume}, which continues an interrupted operation. */
@Command(
        name = "resume",
        description = {
            "Resume an interrupted operation from its first incomplete step.",
            "For another administrator's operation, the plan is rebuilt from your inventory and must be confirmed. If that"
                    + " operation needs a new host, a package, settings or a recovery kit, repeat its command instead.",
            "For a finished restore or recovery, it completes the work in your repositories, such as the final backup.",
            "Exits with code 4 if there is no such operation, 6 if it was aborted, or 9 if a process is still"
                    + " running it. Once resumed, the operation uses the exit codes of the command that started it."
        },
        footer = {"raftkvctl op resume 9f2c41d7"})
final class OpResumeCommand extends ChangeCommand {
    @Mixin
    private OperationArgument argument;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        invocation.tolerateOtherCluster();
        return argument.isLocal(invocation) ? resumeOwn(invocation) : resumeShared(invocation);
    }

    private Change resumeOwn(Invocation original) throws IOException {
        LockedOperation open = hold(original.journals().open(argument.id, original::warn));
        Invocation invocation =
                original.withRequiredContext(open.operation().begun().context());
        OperationRunner runner = new OperationRunner(invocation);
        OperationKind<?> kind = invocation.kindOf(open.operation());
        new OperationTakeover(invocation).reclaim(open, true);
        Operation operation = open.operation();
        if (operation.state(false) != OperationState.DONE) {
            operation.requireOpen();
        }
        Plan plan = operation.ended().isPresent()
                ? Plan.NONE
                : runner.check(operation, () -> OperationPlans.resume(kind, operation));
        return Change.of(invocation, plan, Consent.IF_PROTECTED, () -> report(invocation, runner.resume(kind, open)));
    }

    private Change resumeShared(Invocation invocation) throws IOException {
        OperationTakeover takeover = new OperationTakeover(invocation);
        Operation recorded = takeover.awaitIdle(
                new OperationCatalog(invocation).require(argument.id),
                invocation.context().nodes());
        if (recorded.state(false) == OperationState.DONE) {
            return Change.of(invocation, Plan.NONE, Consent.NOT_NEEDED, () -> {
                invocation.success("operation " + argument.id + " is already done");
                CommandReport report = OperationFormatter.of(ListedOperation.ended(recorded));
                takeover.conclude(recorded).forEach(report::line);
                return report;
            });
        }
        recorded.requireOpen();
        return takeover.resume(recorded, done -> report(invocation, done));
    }

    private static CommandReport report(Invocation invocation, Operation done) {
        OperationKind<?> kind = invocation.kindOf(done);
        if (done.ended().orElseThrow().elsewhere()) {
            CommandReport report = OperationFormatter.of(ListedOperation.ended(done));
            kind.concludeElsewhere(done).forEach(report::line);
            return report;
        }
        CommandReport report = kind.conclude(done);
        OperationFormatter.parentAdvice(done).or(() -> kind.continuation(done)).ifPresent(report::line);
        return report;
    }
}
