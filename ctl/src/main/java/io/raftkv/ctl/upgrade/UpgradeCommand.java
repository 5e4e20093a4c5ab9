package io.raftkv.ctl.upgrade;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.backup.FreshBackup;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.CtlCommand.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.Operations;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.hosts.AgentPackage;
import io.raftkv.ctl.journal.Operation;
import io.raftkv.ctl.journal.OperationStore.OpenOperation;
import io.raftkv.ctl.journal.OperationStore.StoredOperation;
import io.raftkv.ctl.journal.Procedure;
import io.raftkv.ctl.node.RollingChange;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.output.Report.Table;
import io.raftkv.ctl.output.Report.Table.Column;
import io.raftkv.ctl.tls.DueCertificates;
import io.raftkv.ctl.upgrade.ProgramSurvey.Exchange;
import io.raftkv.ctl.upgrade.ProgramSurvey.Findings;
import io.raftkv.ctl.upgrade.UpgradeCommand.UpgradePlanCommand;
import io.raftkv.ctl.upgrade.UpgradeCommand.UpgradeRollbackCommand;
import io.raftkv.ctl.upgrade.UpgradeCommand.UpgradeRunCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkvctl upgrade}. */
@Command(
        name = "upgrade",
        description = "Change the version of the agents, one node after another, while the cluster keeps serving.",
        subcommands = {UpgradePlanCommand.class, UpgradeRunCommand.class, UpgradeRollbackCommand.class})
public final class UpgradeCommand extends GroupCommand {
    /** Which agents get what. */
    static final class Subject {
        @Option(
                names = "--package",
                required = true,
                paramLabel = "FILE",
                description =
                        "What to install: raftkv-agent as .deb or .rpm, the single file kvstore, or a distribution directory.")
        private Path file;

        @Parameters(arity = "0..*", paramLabel = "NODE", description = "Only these nodes (default: all members).")
        private List<String> nodes = List.of();

        AgentPackage agent() throws IOException {
            return AgentPackage.of(file);
        }
    }

    /** {@code raftkvctl upgrade plan}. */
    @Command(
            name = "plan",
            description = {
                "Copy the package to the nodes, check there whether it fits, and show what an upgrade would do.",
                "Nothing that runs is touched. Exit 6 if a node could not run the new version."
            })
    static final class UpgradePlanCommand extends CtlCommand {
        @Mixin
        private Subject subject;

        private record NodePlan(List<Exchange> nodes, Plan plan) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            AgentPackage agent = subject.agent();
            ClusterStatus status = invocation.survey().take();
            RollingChange rolling =
                    RollingChange.plan(invocation, status, RollingChange.chosen(invocation, status, subject.nodes));
            Findings findings = new ProgramSurvey(invocation, status).ofPackage(rolling.ids(), agent);
            Table table =
                    Table.of(Column.left("NODE"), Column.left("RUNS"), Column.left("WOULD RUN"), Column.left("CHANGE"));
            findings.exchanges()
                    .forEach(each -> table.row(
                            each.node(),
                            each.running(),
                            each.version() + " (" + each.revision() + ")",
                            each.isNeeded() ? "yes" : "no, it is installed already"));
            Plan steps = DueCertificates.of(invocation)
                    .addedTo(Plan.of(new UpgradeKind(invocation).procedure(rolling, findings)));
            Report report = Report.of("UpgradePlan", new NodePlan(findings.exchanges(), steps))
                    .table(table)
                    .line(steps.title());
            invocation.print(steps.addTo(report).names(rolling.ids()));
            return ExitCode.OK;
        }
    }

    /** {@code raftkvctl upgrade run}. */
    @Command(
            name = "run",
            description = {
                "Install another version on all nodes, one after another, and restart each. The leader is the last.",
                "Each node must serve well for ten seconds before the next one is touched. A node that does not gets its old"
                        + " version back, and the upgrade stops there.",
                "If it is interrupted, resume it or roll it back: raftkvctl op resume, raftkvctl op abort.",
                "Exit 6 if a node could not run the new version, 12 if a node was given its old version back."
            })
    static final class UpgradeRunCommand extends CtlCommand {
        @Mixin
        private Subject subject;

        @Mixin
        private FreshBackup backup;

        @Mixin
        private ChangeOptions change;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            AgentPackage agent = subject.agent();
            ClusterStatus status = invocation.survey().take();
            RollingChange rolling =
                    RollingChange.plan(invocation, status, RollingChange.chosen(invocation, status, subject.nodes));
            Optional<FreshBackup.Need> need = backup.need(invocation, status);
            Findings findings = new ProgramSurvey(invocation, status).ofPackage(rolling.ids(), agent);
            if (findings.exchanges().stream().noneMatch(Exchange::isNeeded)) {
                invocation.say("every node has exactly this program already; they are restarted all the same");
            }
            return carryOut(invocation, change, rolling, findings, need, Optional.of(DueCertificates.of(invocation)));
        }
    }

    /** {@code raftkvctl upgrade rollback}. */
    @Command(
            name = "rollback",
            description = {
                "Give the nodes back the version that they had before their last upgrade, one after another.",
                "An upgrade that is not finished is rolled back as a whole, like with raftkvctl op abort.",
                "Exit 6 if the earlier version could not read what the nodes have written since: for version 1.1, from the first use"
                        + " of a ttl or a session on."
            })
    static final class UpgradeRollbackCommand extends CtlCommand {
        @Parameters(arity = "0..*", paramLabel = "NODE", description = "Only these nodes (default: all members).")
        private List<String> nodes = List.of();

        @Mixin
        private ChangeOptions change;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            Operations operations = new Operations(invocation);
            Optional<String> unfinished = unfinished(invocation, operations);
            if (unfinished.isPresent()) {
                return abort(invocation, operations, unfinished.get());
            }
            ClusterStatus status = invocation.survey().take();
            RollingChange rolling =
                    RollingChange.plan(invocation, status, RollingChange.chosen(invocation, status, nodes));
            Findings findings = new ProgramSurvey(invocation, status).ofPrevious(rolling.ids());
            return carryOut(invocation, change, rolling, findings, Optional.empty(), Optional.empty());
        }

        private static Optional<String> unfinished(Invocation invocation, Operations operations) throws IOException {
            return operations.store().list().stream()
                    .filter(StoredOperation::isUnfinished)
                    .filter(each -> each.operation()
                            .filter(operation -> operation.begun().kind().equals(UpgradeKind.NAME)
                                    && operation
                                            .begun()
                                            .context()
                                            .equals(invocation.context().name()))
                            .isPresent())
                    .map(StoredOperation::id)
                    .findFirst();
        }

        private ExitCode abort(Invocation invocation, Operations operations, String id) throws IOException {
            if (!nodes.isEmpty()) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        "the upgrade " + id + " is not finished, and can only be rolled back as a whole",
                        "raftkvctl upgrade rollback, or go on with it: raftkvctl op resume " + id);
            }
            UpgradeKind kind = new UpgradeKind(invocation);
            try (OpenOperation open = operations.store().open(id, invocation::warn)) {
                kind.requireWayBack(open.operation());
                Plan plan = new Plan(
                        "Roll back " + id + ": " + open.operation().begun().title(),
                        List.of("give each node that was changed its earlier program back, the last one first"),
                        List.of());
                if (!new Confirmation(invocation, change).permits(plan)) {
                    return ExitCode.OK;
                }
                Operation ended = operations.abort(kind, open);
                invocation.done("operation " + id + " was rolled back");
                return ended.notUndone().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
            }
        }
    }

    private static ExitCode carryOut(
            Invocation invocation,
            ChangeOptions change,
            RollingChange rolling,
            Findings findings,
            Optional<FreshBackup.Need> backup,
            Optional<DueCertificates> certificates)
            throws IOException {
        UpgradeKind kind = new UpgradeKind(invocation);
        Procedure procedure = kind.procedure(rolling, findings);
        Plan own = backup.map(need -> need.before(Plan.of(procedure))).orElseGet(() -> Plan.of(procedure));
        Plan plan = certificates.map(due -> due.addedTo(own)).orElse(own);
        if (!rolling.isPermitted(new Confirmation(invocation, change), plan)) {
            return ExitCode.OK;
        }
        if (backup.isPresent()) {
            backup.get().make(invocation);
        }
        certificates.ifPresent(DueCertificates::renew);
        new Operations(invocation).carryOutAndPrint(kind, procedure);
        return ExitCode.OK;
    }
}
