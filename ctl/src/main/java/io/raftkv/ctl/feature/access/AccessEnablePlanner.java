package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans {@code access enable}: selects the rounds of restarts that can run now, and checks that they are possible. */
final class AccessEnablePlanner {
    private final Invocation invocation;
    private final boolean plain;

    /** @param plain whether to enable authentication without TLS */
    AccessEnablePlanner(Invocation invocation, boolean plain) {
        this.invocation = invocation;
        this.plain = plain;
    }

    /**
     * Inspects the cluster without changing it. The last round is postponed until all clients have migrated.
     *
     * @param quietPeriod how long all clients must have been using TLS and a token
     * @param anyway whether to include the last round even if it locks out clients
     */
    AccessMigration plan(Optional<String> peerName, Duration quietPeriod, boolean anyway) throws IOException {
        ClusterSecurity cluster = ClusterSecurity.fetchForChange(invocation);
        boolean exposed = !plain
                && cluster.securityModes().stream().anyMatch(node -> node.http() == SecurityStage.OPEN)
                && cluster.members().stream()
                        .anyMatch(member -> member.config()
                                .value(SecretRotationOperation.KEY)
                                .isPresent());
        List<RolloutPhase> rounds = new ArrayList<>(RolloutPhase.toEnable(cluster.securityModes(), !plain));
        HostCredentials hostCredentials = HostCredentials.of(invocation, cluster, !plain, peerName);
        RestartPlan.requireEditable(invocation, cluster, rounds, hostCredentials);
        boolean waits = !anyway
                && !rounds.isEmpty()
                && concernsClients(cluster)
                && (rounds.size() > 1
                        || InsecureClients.of(cluster).quietPeriod().compareTo(quietPeriod) < 0);
        if (waits) {
            rounds.remove(rounds.size() - 1);
        }
        return new AccessMigration(cluster, rounds, hostCredentials, plain, waits, exposed);
    }

    /** Returns whether clients must migrate. They are unaffected if only the Raft port changes. */
    private boolean concernsClients(ClusterSecurity cluster) {
        return cluster.securityModes().stream()
                .anyMatch(
                        node -> node.tightenedTo(SecurityStage.CHANGING, !plain).isLenient());
    }

    /** Returns the plan that the operator confirms. The migration must have at least one round. */
    Plan describe(AccessMigration migration) {
        List<RolloutPhase> rounds = migration.rounds();
        List<String> steps = new ArrayList<>(
                migration.outfit().steps(invocation).stream().map(Step::name).toList());
        rounds.forEach(
                rolloutPhase -> steps.add(RestartPlan.describeStep(migration.before(), rolloutPhase.description())));
        String name = invocation.context().name();
        String needs = plain ? "a token" : "HTTPS, the CA certificate and a token";
        List<String> consequences = new ArrayList<>();
        consequences.add(
                migration.waitsForClients()
                        ? "no client is locked out until you run this command again"
                        : "LOCKED OUT afterward: every client without " + needs);
        if (rounds.get(0).stage() != SecurityStage.CLOSED) {
            consequences.add("context " + name + " is updated to use " + needs);
        }
        return new Plan("Secure " + name, steps, consequences);
    }
}
