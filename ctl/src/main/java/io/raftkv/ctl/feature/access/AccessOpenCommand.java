package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Report;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.Stage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkvctl access disable}. */
@Command(
        name = "disable",
        description = {
            "Disable TLS and authentication on a running cluster.",
            "The certificates, the JWT secret and the tokens are kept so that you can secure the cluster again. If"
                    + " the command is interrupted, run 'raftkvctl op resume' and then repeat the command."
        },
        footer = {"raftkvctl access disable --halfway", "raftkvctl access disable"})
class AccessOpenCommand extends CtlCommand {
    @Option(
            names = "--halfway",
            description = "Stop after the first rolling restart, which makes TLS and tokens optional. Clients that"
                    + " were locked out can connect again, and other clients have time to switch to HTTP.")
    private boolean halfway;

    @Mixin
    private ChangeOptions change;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        ClusterAccess cluster = ClusterAccess.toChange(invocation);
        List<Round> rounds = Round.toOpen(cluster.protections()).stream()
                .filter(round -> !halfway || round.stage() == Stage.CHANGING)
                .toList();
        RestartPlan.requirePossible(invocation, cluster, rounds, Outfit.NONE);
        if (!rounds.isEmpty()
                && !RestartPlan.isPermitted(invocation, change, cluster, plan(invocation, cluster, rounds))) {
            return ExitCode.OK;
        }
        for (Round round : rounds) {
            if (round.stage() == Stage.OPEN) {
                invocation.contextTls().giveUp();
            }
            new StageChange(invocation).carryOut(ClusterAccess.toChange(invocation), round, Outfit.NONE);
        }
        ClusterAccess after = ClusterAccess.look(invocation);
        Report report = AccessCommand.report(invocation, after, Stragglers.of(after));
        invocation.print(
                halfway
                        ? report.line("to finish: raftkvctl access disable; to secure the cluster again: raftkvctl"
                                + " access enable")
                        : report);
        return ExitCode.OK;
    }

    private Plan plan(Invocation invocation, ClusterAccess cluster, List<Round> rounds) {
        List<String> consequences = new ArrayList<>(
                List.of("UNSECURED: any client that can connect to a node can read and change everything"));
        if (!halfway && cluster.protections().stream().anyMatch(node -> node.http() != Stage.OPEN)) {
            consequences.add("HTTPS clients fail once the last rolling restart begins; --halfway gives them time"
                    + " to switch to HTTP");
        }
        return new Plan(
                "Disable TLS and authentication on " + invocation.context().name(),
                rounds.stream()
                        .map(round -> RestartPlan.step(cluster, round.words()))
                        .toList(),
                consequences);
    }

    /** Keeps the name that earlier releases used. */
    @Command(name = "open", hidden = true)
    static final class EarlierName extends AccessOpenCommand {}
}
