package io.raftkv.ctl.access;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.client.Endpoint;
import io.raftkv.ctl.context.NodeEntry;
import io.raftkv.ctl.journal.Step;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.output.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkvctl access enable}. */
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
class AccessCloseCommand extends CtlCommand {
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

    @Mixin
    private ChangeOptions change;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        Duration wanted = quietWanted();
        ClusterAccess cluster = ClusterAccess.toChange(invocation);
        boolean exposed = !plain
                && cluster.protections().stream().anyMatch(node -> node.http() == Stage.OPEN)
                && cluster.members().stream()
                        .anyMatch(member ->
                                member.config().value(SecretChange.KEY).isPresent());
        List<Round> rounds = new ArrayList<>(Round.toClose(cluster.protections(), !plain));
        Outfit outfit = Outfit.of(invocation, cluster, !plain, Optional.ofNullable(peerName));
        RestartPlan.requirePossible(invocation, cluster, rounds, outfit);
        boolean waits = !anyway
                && !rounds.isEmpty()
                && concernsClients(cluster)
                && (rounds.size() > 1 || Stragglers.of(cluster).quiet().compareTo(wanted) < 0);
        if (waits) {
            rounds.remove(rounds.size() - 1);
        }
        if (!rounds.isEmpty()
                && !RestartPlan.isPermitted(
                        invocation, change, cluster, plan(invocation, cluster, rounds, outfit, waits))) {
            return ExitCode.OK;
        }
        if (!change.dryRun()) {
            cluster = follow(invocation, cluster, cluster.protections());
        }
        for (Round round : rounds) {
            new StageChange(invocation).carryOut(cluster, round, round.equals(rounds.get(0)) ? outfit : Outfit.NONE);
            cluster = follow(
                    invocation,
                    cluster,
                    cluster.protections().stream().map(round::after).toList());
        }
        Stragglers stragglers = Stragglers.of(cluster);
        Report report = AccessCommand.report(invocation, cluster, stragglers);
        if (exposed) {
            report.line(
                    "the cluster token was sent over the network in plaintext; rotate it",
                    waits ? " after the cluster is secured" : "",
                    ": raftkvctl access rotate");
        }
        invocation.print(waits ? whatIsLeft(invocation, report, stragglers, wanted) : report);
        return waits ? ExitCode.PARTIAL : ExitCode.OK;
    }

    private Duration quietWanted() {
        try {
            Duration wanted = HumanDuration.parse(quietFor);
            if (wanted.compareTo(Stragglers.KEPT) > 0) {
                throw new CtlException(
                        ExitCode.USAGE,
                        "--quiet-for: nodes keep track of clients for only " + HumanDuration.of(Stragglers.KEPT));
            }
            return wanted;
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, "--quiet-for: " + e.getMessage(), null, e);
        }
    }

    /** Where only the Raft port changes, no client has anything to do. */
    private boolean concernsClients(ClusterAccess cluster) {
        return cluster.protections().stream()
                .anyMatch(node -> node.closedTo(Stage.CHANGING, !plain).isLenient());
    }

    private Plan plan(Invocation invocation, ClusterAccess cluster, List<Round> rounds, Outfit outfit, boolean waits) {
        List<String> steps = new ArrayList<>(
                outfit.steps(invocation).stream().map(Step::name).toList());
        rounds.forEach(round -> steps.add(RestartPlan.step(cluster, round.words())));
        String name = invocation.context().name();
        String needs = plain ? "a token" : "HTTPS, the CA certificate and a token";
        List<String> consequences = new ArrayList<>();
        consequences.add(
                waits
                        ? "no client is locked out until you run this command again"
                        : "LOCKED OUT afterward: every client without " + needs);
        if (rounds.get(0).stage() != Stage.CLOSED) {
            consequences.add("context " + name + " is updated to use " + needs);
        }
        return new Plan("Secure " + name, steps, consequences);
    }

    /**
     * Gives the context what all nodes take by now, TLS first, and a token only once they use TLS among each other too.
     *
     * @param nodes what they run with now
     * @return the cluster as that context sees it
     */
    private ClusterAccess follow(Invocation invocation, ClusterAccess before, List<Protection> nodes)
            throws IOException {
        if (nodes.stream().noneMatch(node -> node.http() == Stage.OPEN)) {
            for (String id : before.ids()) {
                NodeEntry node = invocation.context().node(id).orElseThrow();
                if (!Endpoint.parse(node.http()).secure()) {
                    new ContextTls(invocation).follow(node);
                }
            }
        }
        if (nodes.stream()
                .allMatch(node ->
                        node.tokens() != Stage.OPEN && (plain || !node.http().isBefore(Stage.CHANGING)))) {
            new Login(invocation).ensureAdministrator(before.ids().get(0));
        }
        return ClusterAccess.toChange(invocation);
    }

    private Report whatIsLeft(Invocation invocation, Report report, Stragglers stragglers, Duration wanted) {
        report.line("give each client a token: raftkvctl token create NAME --role write");
        if (!plain) {
            report.line(
                    "configure each client to use HTTPS",
                    invocation
                            .context()
                            .tls()
                            .ca()
                            .map(ca -> " and to trust " + ca)
                            .orElse(""));
        }
        Duration left = wanted.minus(stragglers.quiet());
        return report.line(
                "then run this command again",
                left.isNegative()
                        ? ""
                        : ", not before " + Lifetime.shown(System.currentTimeMillis() + left.toMillis())
                                + "; to secure the cluster now, add --anyway");
    }

    /** Keeps the name that earlier releases used. */
    @Command(name = "close", hidden = true)
    static final class EarlierName extends AccessCloseCommand {}
}
