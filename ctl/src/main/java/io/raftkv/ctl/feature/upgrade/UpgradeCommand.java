package io.raftkv.ctl.feature.upgrade;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.OperationTakeover;
import io.raftkv.ctl.cli.RecentBackupOptions;
import io.raftkv.ctl.cli.RequiredBackup;
import io.raftkv.ctl.feature.upgrade.UpgradeCommand.UpgradePlanCommand;
import io.raftkv.ctl.feature.upgrade.UpgradeCommand.UpgradeRollbackCommand;
import io.raftkv.ctl.feature.upgrade.UpgradeCommand.UpgradeRunCommand;
import io.raftkv.ctl.service.credentials.ExpiringCertificateRenewer;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl upgrade} subcommands. */
@Command(
        name = "upgrade",
        description = "Plan, run or roll back a rolling upgrade of the agents.",
        subcommands = {UpgradePlanCommand.class, UpgradeRunCommand.class, UpgradeRollbackCommand.class})
public final class UpgradeCommand extends GroupCommand {
    /** Options that select the package to install and the nodes to upgrade. */
    static final class UpgradeOptions {
        @Option(
                names = "--package",
                required = true,
                paramLabel = "FILE",
                description = "The raftkv-agent to install: a .deb or .rpm package, the agent's single-file"
                        + " executable (named 'kvstore'), or a directory with the unpacked agent, such as"
                        + " /usr/lib/raftkv-agent.")
        private Path file;

        @Parameters(arity = "0..*", paramLabel = "NODE", description = "Nodes to upgrade (default: all members).")
        private List<String> nodes = List.of();

        AgentPackage agent() throws IOException {
            return AgentPackage.of(file);
        }
    }

    /** Implements {@code raftkvctl upgrade plan}. */
    @Command(
            name = "plan",
            description = {
                "Check a package on each node and show what an upgrade would do.",
                "The package is copied to the hosts, but the running agents are not affected. Exits with code 6 if"
                        + " the checks show that a node cannot run the new version."
            },
            footer = {"raftkvctl upgrade plan --package raftkv-agent.deb"})
    static final class UpgradePlanCommand extends CtlCommand {
        @Mixin
        private UpgradeOptions subject;

        private record NodePlan(List<BinaryReplacement> nodes, Plan plan) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            AgentPackage agent = subject.agent();
            UpgradePreflight.requireSupported(invocation.client());
            ClusterStatus status = invocation.clusterProbe().collect();
            RollingUpdatePlan rolling = planRestarts(invocation, status, subject.nodes);
            UpgradePreflightResult checked =
                    new UpgradePreflight(invocation, status).checkPackage(rolling.ids(), agent);
            Table table =
                    Table.of(Column.left("NODE"), Column.left("RUNS"), Column.left("WOULD RUN"), Column.left("CHANGE"));
            checked.exchanges()
                    .forEach(each -> table.row(
                            each.node(),
                            each.running(),
                            each.version() + " (" + each.revision() + ")",
                            each.isNeeded() ? "yes" : "no, already installed"));
            Plan steps = invocation
                    .expiringCertificates()
                    .addedTo(Plan.of(new UpgradeOperation(invocation).procedure(rolling, checked)));
            CommandReport report = CommandReport.of("UpgradePlan", new NodePlan(checked.exchanges(), steps))
                    .table(table)
                    .line(steps.title());
            invocation.print(steps.addTo(report).names(rolling.ids()));
            return ExitCode.OK;
        }
    }

    /** Implements {@code raftkvctl upgrade run}. */
    @Command(
            name = "run",
            description = {
                "Install another version with a rolling restart.",
                "Nodes are upgraded one at a time, the leader last. Each node must stay healthy for ten seconds. If"
                        + " a node fails this check, it is rolled back to its previous version and the upgrade"
                        + " stops.",
                "If the command is interrupted, continue with 'raftkvctl op resume' or roll back with 'raftkvctl op"
                        + " abort'.",
                "Exits with code 6 if the checks show that a node cannot run the new version, or 12 if a node was"
                        + " rolled back."
            },
            footer = {
                "raftkvctl upgrade run --package raftkv-agent.deb",
                "# Upgrade only one node",
                "raftkvctl upgrade run --package raftkv-agent.deb node3"
            })
    static final class UpgradeRunCommand extends ChangeCommand {
        @Mixin
        private UpgradeOptions subject;

        @Mixin
        private RecentBackupOptions backup;

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            AgentPackage agent = subject.agent();
            UpgradePreflight.requireSupported(invocation.client());
            ClusterStatus status = invocation.clusterProbe().collect();
            Adoption adoption =
                    new UpgradeAdoption(invocation.context(), invocation.cluster(), Optional.of(agent), subject.nodes);
            return Change.takeOverOr(
                    invocation, new UpgradeOperation(invocation), adoption, () -> upgrade(invocation, status, agent));
        }

        private Change upgrade(Invocation invocation, ClusterStatus status, AgentPackage agent) throws IOException {
            RollingUpdatePlan rolling = planRestarts(invocation, status, subject.nodes);
            Optional<RequiredBackup> need = backup.requiredBackup(invocation, status);
            UpgradePreflightResult checked =
                    new UpgradePreflight(invocation, status).checkPackage(rolling.ids(), agent);
            if (checked.exchanges().stream().noneMatch(BinaryReplacement::isNeeded)) {
                invocation.info("this build is already installed on every node; the nodes are restarted anyway");
            }
            return runUpgrade(invocation, rolling, checked, need, Optional.of(invocation.expiringCertificates()));
        }
    }

    /** Implements {@code raftkvctl upgrade rollback}. */
    @Command(
            name = "rollback",
            description = {
                "Roll the nodes back to their previous version, one at a time.",
                "If an upgrade is unfinished, the command rolls back every node"
                        + " that the upgrade changed, as 'raftkvctl op abort' does. In that case, NODE arguments are"
                        + " rejected with exit code 6.",
                "Exits with code 6 if the previous version is older than 1.6.0, or cannot read the current data."
            },
            footer = {"raftkvctl upgrade rollback --dry-run", "raftkvctl upgrade rollback"})
    static final class UpgradeRollbackCommand extends ChangeCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "NODE",
                description = "Nodes to roll back (default: all upgraded members).")
        private List<String> nodes = List.of();

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            OperationRunner operationRunner = new OperationRunner(invocation);
            Optional<String> unfinished = unfinished(invocation);
            if (unfinished.isPresent()) {
                return abort(invocation, operationRunner, unfinished.get());
            }
            ClusterStatus status = invocation.clusterProbe().collect();
            OperationTakeover takeover = new OperationTakeover(invocation);
            Optional<Operation> shared = takeover.findUnfinished(
                    new UpgradeOperation(invocation), invocation.context().nodes());
            if (shared.isPresent()) {
                return takeOver(invocation, takeover, shared.get());
            }
            RollingUpdatePlan rolling = planRestarts(invocation, status, nodes);
            UpgradePreflight preflight = new UpgradePreflight(invocation, status);
            List<String> upgraded = nodes.isEmpty() ? preflight.upgradedNodes(rolling.ids()) : rolling.ids();
            if (!upgraded.equals(rolling.ids())) {
                invocation.info("nodes that already run the previous version are skipped");
                rolling = planRestarts(invocation, status, upgraded);
            }
            UpgradePreflightResult checked = preflight.checkPrevious(rolling.ids());
            return runUpgrade(invocation, rolling, checked, Optional.empty(), Optional.empty());
        }

        /** Returns the ID of this user's unfinished upgrade. */
        private static Optional<String> unfinished(Invocation invocation) {
            return new OperationCatalog(invocation)
                    .list().stream()
                            .filter(known -> known.local()
                                    && known.isUnfinished()
                                    && known.operation().begun().kind().equals(UpgradeOperation.NAME))
                            .map(KnownOperation::id)
                            .findFirst();
        }

        /** Rolls back another administrator's upgrade, or finishes that administrator's rollback. */
        private Change takeOver(Invocation invocation, OperationTakeover takeover, Operation recorded)
                throws IOException {
            requireAllNodes(recorded.id());
            if (UpgradeAdoption.isRollback(recorded)) {
                return takeover.resume(recorded, new UpgradeOperation(invocation)::report);
            }
            return takeover.abort(recorded, ended -> rolledBack(invocation, ended));
        }

        private void requireAllNodes(String id) {
            if (!nodes.isEmpty()) {
                throw CtlException.refused(
                        "the upgrade " + id + " is not finished, and can only be rolled back as a whole",
                        command("raftkvctl upgrade rollback, or continue the upgrade: raftkvctl op resume %s", id));
            }
        }

        private Change abort(Invocation invocation, OperationRunner operationRunner, String id) throws IOException {
            requireAllNodes(id);
            UpgradeOperation kind = new UpgradeOperation(invocation);
            LockedOperation open = hold(operationRunner.store().open(id, invocation::warn));
            new OperationTakeover(invocation).reclaim(open, true);
            Plan plan = new Plan(
                    "Roll back " + id + ": " + open.operation().begun().title(),
                    List.of("reinstall the previous version on each upgraded node, in reverse order"),
                    List.of());
            return Change.printing(
                    invocation, plan, Consent.ALWAYS, () -> rolledBack(invocation, operationRunner.abort(kind, open)));
        }

        private static ExitCode rolledBack(Invocation invocation, Operation ended) {
            invocation.success("operation " + ended.id() + " was rolled back");
            return ended.notUndone().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
        }
    }

    private static Change runUpgrade(
            Invocation invocation,
            RollingUpdatePlan rolling,
            UpgradePreflightResult checked,
            Optional<RequiredBackup> backup,
            Optional<ExpiringCertificateRenewer> certificates)
            throws IOException {
        UpgradeOperation kind = new UpgradeOperation(invocation);
        Procedure procedure = kind.procedure(rolling, checked);
        Plan basePlan = backup.map(requiredBackup -> requiredBackup.prependTo(Plan.of(procedure)))
                .orElseGet(() -> Plan.of(procedure));
        Plan plan = certificates.map(due -> due.addedTo(basePlan)).orElse(basePlan);
        return Change.of(invocation, plan, Consent.toRestart(rolling), () -> {
            if (backup.isPresent()) {
                backup.get().create(invocation);
            }
            certificates.ifPresent(ExpiringCertificateRenewer::renew);
            return kind.report(new OperationRunner(invocation).execute(kind, procedure));
        });
    }

    private static RollingUpdatePlan planRestarts(Invocation invocation, ClusterStatus status, List<String> only) {
        List<String> ids = RollingUpdatePlan.selectNodes(invocation.output(), status, only);
        return RollingUpdatePlan.plan(invocation.cluster(), status, ids);
    }
}
