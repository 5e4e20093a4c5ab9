package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.SetupCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl access enable}, which enables TLS and authentication on a running cluster. */
@Command(
        name = "enable",
        description = {
            "Enable TLS and authentication on a running cluster.",
            "The first run creates the certificates and the JWT secret, and logs you in. It leaves TLS"
                    + " and tokens optional, lists the clients that do not use them yet, and exits with code 3."
                    + " After you have migrated those clients, run the command again to make TLS and tokens"
                    + " mandatory.",
            "If the command is interrupted, run 'raftkvctl op resume' and then repeat the command."
        },
        footer = {
            "raftkvctl access enable --dry-run",
            "raftkvctl access enable",
            "# Finish if all clients have used TLS and a token for the last hour",
            "raftkvctl access enable --quiet-for 1h"
        })
class AccessEnableCommand extends SetupCommand {
    @Option(names = "--anyway", description = "Secure the cluster now, and lock out clients that have not migrated.")
    private boolean anyway;

    @Option(
            names = "--quiet-for",
            paramLabel = "TIME",
            description = "How long all clients must have been using TLS and a token before both become mandatory"
                    + " (default: 25h, to include nightly jobs).")
    private String quietFor = "25h";

    @Option(
            names = "--plain",
            description = "Enable authentication without TLS. Use this only if the network encrypts traffic and"
                    + " restricts access to the Raft port.")
    private boolean plain;

    @Option(
            names = "--peer-name",
            paramLabel = "NAME",
            description = "DNS name that appears only in the members' certificates. Required if your organization's"
                    + " CA issued the certificates.")
    private String peerName;

    @Override
    protected Change prepare(Invocation original) throws IOException {
        Duration quietPeriod = parseQuietPeriod();
        ClusterSecurity before = ClusterSecurity.fetchForChange(original);
        Invocation invocation = before.invocation();
        AccessEnablePlanner planner = new AccessEnablePlanner(before, plain);
        AccessMigration migration = planner.plan(Optional.ofNullable(peerName), quietPeriod, anyway);
        Change.Action<ExitCode> enable = () -> enable(invocation, migration, quietPeriod);
        if (!migration.rounds().isEmpty()) {
            return RestartRoundCoordinator.change(before, planner.describe(migration), enable);
        }
        Plan login = new Plan("Log in to " + invocation.context().name(), List.of("obtain an admin token"), List.of());
        return Change.printing(
                invocation,
                login.unless(AdminTokenProvisioner.isAdministrator(invocation)),
                Consent.NOT_NEEDED,
                enable);
    }

    private ExitCode enable(Invocation invocation, AccessMigration migration, Duration quietPeriod) throws IOException {
        ClusterSecurity cluster = migration.execute(invocation);
        boolean waitForClients = migration.waitsForClients();
        InsecureClients insecureClients = InsecureClients.of(cluster);
        CommandReport report = AccessStatusFormatter.of(cluster, insecureClients);
        if (migration.tokenExposed()) {
            report.line(
                    "the cluster token was sent over the network in plaintext; rotate it",
                    waitForClients ? " after the cluster is secured" : "",
                    ": raftkvctl access rotate");
        }
        invocation.print(waitForClients ? addNextSteps(invocation, report, insecureClients, quietPeriod) : report);
        return waitForClients ? ExitCode.PARTIAL : ExitCode.OK;
    }

    private Duration parseQuietPeriod() {
        Duration quietPeriod = OptionValueParser.duration("--quiet-for", quietFor);
        if (quietPeriod.compareTo(InsecureClients.RETENTION) > 0) {
            throw CtlException.usage("--quiet-for: nodes keep track of clients for only "
                    + HumanDuration.format(InsecureClients.RETENTION));
        }
        return quietPeriod;
    }

    private CommandReport addNextSteps(
            Invocation invocation, CommandReport report, InsecureClients insecureClients, Duration quietPeriod) {
        report.line("give each client a token: raftkvctl token create NAME --role write");
        if (!plain) {
            Optional<Path> ca = invocation.context().tls().ca();
            report.line(
                    "configure each client to use HTTPS",
                    ca.map(file -> " and to trust " + file).orElse(""));
        }
        Duration remaining = quietPeriod.minus(insecureClients.quietPeriod());
        return report.line(
                "then run this command again",
                remaining.isNegative()
                        ? ""
                        : ", not before "
                                + TokenExpiryOption.formatExpiry(System.currentTimeMillis() + remaining.toMillis())
                                + "; to secure the cluster now, add --anyway");
    }
}
