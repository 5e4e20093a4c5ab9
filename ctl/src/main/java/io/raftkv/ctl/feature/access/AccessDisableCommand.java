package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl access disable}, which disables TLS and authentication on a running cluster. */
@Command(
        name = "disable",
        description = {
            "Disable TLS and authentication on a running cluster.",
            "The certificates, the JWT secret and the tokens are kept so that you can secure the cluster again. If"
                    + " the command is interrupted, run 'raftkvctl op resume' and then repeat the command."
        },
        footer = {"raftkvctl access disable --halfway", "raftkvctl access disable"})
class AccessDisableCommand extends SetupCommand {
    @Option(
            names = "--halfway",
            description = "Stop after the first rolling restart, which makes TLS and tokens optional. Clients that"
                    + " were locked out can connect again, and other clients have time to switch to HTTP.")
    private boolean halfway;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        ClusterSecurity cluster = ClusterSecurity.fetchForChange(invocation);
        List<AccessMigrationPhase> phases = AccessMigrationPhase.toDisable(cluster.securityModes()).stream()
                .filter(phase -> !halfway || phase.stage() == SecurityStage.CHANGING)
                .toList();
        requireNoEtcdClientCa(cluster);
        RestartRoundCoordinator.requireEditable(cluster, phases, CredentialInstallPlan.NONE);
        Plan plan = phases.isEmpty() ? Plan.NONE : plan(cluster, phases);
        return RestartRoundCoordinator.change(cluster, plan, () -> disable(cluster.invocation(), phases));
    }

    private ExitCode disable(Invocation invocation, List<AccessMigrationPhase> phases) throws IOException {
        for (AccessMigrationPhase phase : phases) {
            if (phase.stage() == SecurityStage.OPEN) {
                invocation.contextTls().disableTls();
            }
            new SecurityStageOperation(invocation)
                    .execute(ClusterSecurity.fetchForChange(invocation), phase, CredentialInstallPlan.NONE);
        }
        ClusterSecurity after = ClusterSecurity.fetch(invocation);
        CommandReport report = AccessStatusFormatter.of(after, InsecureClients.of(after));
        invocation.print(
                halfway
                        ? report.line("to finish: raftkvctl access disable; to secure the cluster again: raftkvctl"
                                + " access enable")
                        : report);
        return ExitCode.OK;
    }

    /** An agent that requires etcd client certificates does not start if it also accepts plaintext. */
    private static void requireNoEtcdClientCa(ClusterSecurity cluster) {
        if (cluster.members().stream()
                .anyMatch(member ->
                        member.agent().config().value(EtcdSettings.CLIENT_CA).isPresent())) {
            throw CtlException.refused(
                    "the etcd port requires client certificates, which need TLS",
                    "raftkvctl config apply --unset etcd.client_ca  # locks out Kubernetes and other certificate clients");
        }
    }

    private Plan plan(ClusterSecurity cluster, List<AccessMigrationPhase> phases) {
        List<String> consequences = new ArrayList<>(
                List.of("UNSECURED: any client that can connect to a node can read and change everything"));
        if (!halfway && cluster.securityModes().stream().anyMatch(node -> node.http() != SecurityStage.OPEN)) {
            consequences.add("HTTPS clients fail once the last rolling restart begins; --halfway gives them time"
                    + " to switch to HTTP");
        }
        String title = "Disable TLS and authentication on " + cluster.name();
        return RestartRoundCoordinator.withRounds(new Plan(title, List.of(), consequences), cluster, phases);
    }
}
