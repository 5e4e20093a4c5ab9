package io.raftkv.ctl.feature.operation;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.StepState;
import io.raftkv.ctl.base.journal.StoredOperation;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.ConfirmationPrompt;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.feature.operation.OpCommand.OpAbortCommand;
import io.raftkv.ctl.feature.operation.OpCommand.OpListCommand;
import io.raftkv.ctl.feature.operation.OpCommand.OpResumeCommand;
import io.raftkv.ctl.feature.operation.OpCommand.OpShowCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl op} subcommands. */
@Command(
        name = "op",
        description = {
            "Show, resume or roll back operations started on this machine.",
            "An operation is one run of a multi-step command, such as a restore. Each user sees only"
                    + " their own operations. Up to 200 finished operations are kept for 90 days. Unfinished"
                    + " operations are kept indefinitely."
        },
        subcommands = {OpListCommand.class, OpShowCommand.class, OpResumeCommand.class, OpAbortCommand.class})
public final class OpCommand extends GroupCommand {
    /** The base class for commands that take an operation ID. */
    abstract static class SingleOperationCommand extends CtlCommand {
        @Parameters(
                paramLabel = "ID",
                completionCandidates = OperationIds.class,
                description = "Operation ID, as shown by 'raftkvctl op list'.")
        String id;
    }

    /** Implements {@code raftkvctl op abort}, which rolls back or abandons an interrupted operation. */
    @Command(
            name = "abort",
            description = {
                "Roll back an interrupted operation by undoing its steps in reverse order.",
                "Exits with code 3 if a step could not be rolled back, 4 if there is no such operation,"
                        + " 6 if it has already finished, or 9 if a process is still running it."
            },
            footer = {
                "raftkvctl op abort 9f2c",
                "# Mark the operation as failed without rolling it back",
                "raftkvctl op abort 9f2c --as-it-stands"
            })
    static final class OpAbortCommand extends SingleOperationCommand {
        @Option(
                names = "--as-it-stands",
                description = "Mark the operation as failed without rolling it back. Use this if you repaired"
                        + " the cluster in another way.")
        private boolean asItStands;

        @Mixin
        private ChangeOptions change;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            OperationRunner operationRunner = new OperationRunner(invocation);
            try (LockedOperation open = operationRunner.store().open(id, invocation::warn)) {
                invocation.requireContext(open.operation().begun().context());
                boolean finished = open.operation().ended().isPresent();
                if (!finished && !asItStands && !open.operation().aborting()) {
                    invocation.kindOf(open.operation()).requireRollbackPossible(open.operation());
                }
                if (!finished
                        && !new ConfirmationPrompt(invocation, change)
                                .showConsequences()
                                .confirm(plan(invocation, open.operation()))) {
                    return ExitCode.OK;
                }
                Operation ended = asItStands
                        ? operationRunner.abandon(open)
                        : operationRunner.abort(invocation.kindOf(open.operation()), open);
                CommandReport report = OperationFormatter.of(
                        new StoredOperation(id, Optional.of(ended), Optional.empty(), Optional.empty()));
                OperationFormatter.parentAdvice(ended).ifPresent(report::line);
                invocation.print(report);
                return ended.notUndone().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
            }
        }

        private Plan plan(Invocation invocation, Operation operation) {
            List<StepState> done =
                    operation.steps().stream().filter(StepState::isToBeUndone).toList();

            String label = operation.id() + ": " + operation.begun().title();
            if (asItStands) {
                List<String> retainedSteps = done.stream()
                        .map(step -> "not rolled back: " + step.description())
                        .toList();
                return new Plan("Abandon " + label, List.of("mark the operation as failed"), retainedSteps);
            }
            Plan plan = new Plan(
                    "Abort " + label, List.of(), invocation.kindOf(operation).rollbackLosses(operation));
            for (int i = done.size() - 1; i >= 0; i--) {
                StepState step = done.get(i);
                plan = plan.withLastStep("roll back: " + step.name(), "roll back: " + step.description());
            }
            return plan;
        }
    }

    /** Implements {@code raftkvctl op list}, which lists the operations started on this machine. */
    @Command(
            name = "list",
            description = {
                "List the operations started on this machine, newest first.",
                "Exits with code 11 if an operation journal (the file that records an operation's steps) is"
                        + " corrupt."
            },
            footer = {"raftkvctl op list", "raftkvctl op list --unfinished"})
    static final class OpListCommand extends CtlCommand {
        @Option(names = "--unfinished", description = "Show only operations that are running or were interrupted.")
        private boolean unfinishedOnly;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            List<StoredOperation> stored = new OperationRunner(invocation)
                    .store().list().stream()
                            .filter(each -> !unfinishedOnly
                                    || each.isUnfinished()
                                    || each.operation().isEmpty())
                            .toList();
            invocation.print(OperationFormatter.list(
                    stored,
                    unfinishedOnly
                            ? "there is no unfinished operation on this machine"
                            : "no operation was started on this machine"));
            stored.forEach(each -> each.problem().ifPresent(invocation::warn));
            return stored.stream().allMatch(each -> each.operation().isPresent()) ? ExitCode.OK : ExitCode.DAMAGED;
        }
    }

    /** Implements {@code raftkvctl op resume}, which continues an interrupted operation. */
    @Command(
            name = "resume",
            description = {
                "Resume an interrupted operation from its first incomplete step.",
                "Exits with code 4 if there is no such operation, 6 if it was aborted, or 9 if a process is still"
                        + " running it. Once resumed, the operation uses the exit codes of the command that started"
                        + " it."
            },
            footer = {"raftkvctl op resume 9f2c"})
    static final class OpResumeCommand extends SingleOperationCommand {
        @Mixin
        private ChangeOptions change;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            OperationRunner operationRunner = new OperationRunner(invocation);
            try (LockedOperation open = operationRunner.store().open(id, invocation::warn)) {
                invocation.requireContext(open.operation().begun().context());
                OperationKind kind = invocation.kindOf(open.operation());
                boolean finished = open.operation().ended().isPresent();
                if (!finished
                        && !new ConfirmationPrompt(invocation, change)
                                .confirmIfProtected(plan(kind, open.operation()))) {
                    return ExitCode.OK;
                }
                Operation done = operationRunner.resume(kind, open);
                CommandReport report = kind.report(done);
                OperationFormatter.parentAdvice(done)
                        .or(() -> kind.continuation(done))
                        .ifPresent(report::line);
                invocation.print(report);
                return ExitCode.OK;
            }
        }

        private static Plan plan(OperationKind kind, Operation operation) throws IOException {
            Procedure procedure = kind.rebuild(operation);
            List<Step> remainingSteps = new ArrayList<>();
            for (Step step : procedure.steps()) {
                if (!remainingSteps.isEmpty() || !step.isComplete()) {
                    remainingSteps.add(step);
                }
            }
            return Plan.of(
                    "Resume " + operation.id() + ": " + procedure.title(), remainingSteps, procedure.consequences());
        }
    }

    /** Implements {@code raftkvctl op show}, which shows an operation and its steps. */
    @Command(
            name = "show",
            description = "Show who started an operation, the state of each step, and how to continue.",
            footer = {"raftkvctl op show 9f2c"})
    static final class OpShowCommand extends SingleOperationCommand {
        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            StoredOperation stored = new OperationRunner(invocation).store().read(id);
            if (stored.operation().isEmpty()) {
                throw new CtlException(ExitCode.DAMAGED, stored.problem().orElseThrow());
            }
            invocation.print(OperationFormatter.of(stored));
            return ExitCode.OK;
        }
    }

    /** Supplies operation IDs for shell completion. */
    static final class OperationIds implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            try {
                return OperationRunner.store(System.getenv()).ids().iterator();
            } catch (IOException e) {
                return List.<String>of().iterator(); // shell completion must not print errors
            }
        }
    }
}
