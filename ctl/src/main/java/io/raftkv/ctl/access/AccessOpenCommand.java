package io.raftkv.ctl.access;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.output.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkvctl access open}. */
@Command(
        name = "open",
        description = {
            "Switch off TLS and tokens while the cluster serves. Certificates, secret and tokens are kept for the next closing.",
            "If it is interrupted: raftkvctl op resume, then this command again."
        })
final class AccessOpenCommand extends CtlCommand {
    @Option(
            names = "--halfway",
            description = "Stop after the first round: clients are served with and without TLS and tokens. This lets in"
                    + " whoever was locked out, and gives the others time to change to http.")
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
                new ContextTls(invocation).giveUp();
            }
            new StageChange(invocation).carryOut(ClusterAccess.toChange(invocation), round, Outfit.NONE);
        }
        ClusterAccess after = ClusterAccess.look(invocation);
        Report report = AccessCommand.report(invocation, after, Stragglers.of(after));
        invocation.print(
                halfway
                        ? report.line("go on with raftkvctl access open, or back with raftkvctl access close")
                        : report);
        return ExitCode.OK;
    }

    private Plan plan(Invocation invocation, ClusterAccess cluster, List<Round> rounds) {
        List<String> consequences =
                new ArrayList<>(List.of("OPEN TO ALL: whoever reaches a node can read and change everything"));
        if (!halfway && cluster.protections().stream().anyMatch(node -> node.http() != Stage.OPEN)) {
            consequences.add("clients that use https fail from the last round on; --halfway gives them time to change");
        }
        return new Plan(
                "Open " + invocation.context().name(),
                rounds.stream()
                        .map(round -> RestartPlan.step(cluster, round.words()))
                        .toList(),
                consequences);
    }
}
