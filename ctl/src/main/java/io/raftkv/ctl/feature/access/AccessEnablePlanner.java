package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.ListenAddresses;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans {@code access enable}: selects the rounds of restarts that can run now, and checks that they are possible. */
final class AccessEnablePlanner {
    private final Invocation invocation;
    private final boolean withoutTls;

    /** @param withoutTls whether to enable authentication without TLS */
    AccessEnablePlanner(Invocation invocation, boolean withoutTls) {
        this.invocation = invocation;
        this.withoutTls = withoutTls;
    }

    /**
     * Inspects the cluster without changing it. The last round is postponed until all clients have migrated.
     *
     * @param quietPeriod how long all clients must have been using TLS and a token
     * @param allowLockout whether to include the last round even if it locks out clients
     */
    AccessMigration plan(ClusterSecurity cluster, Optional<String> peerName, Duration quietPeriod, boolean allowLockout)
            throws IOException {
        boolean tokenExposed = !withoutTls
                && cluster.securityModes().stream().anyMatch(node -> node.http() == SecurityStage.OPEN)
                && cluster.members().stream()
                        .anyMatch(member -> member.config()
                                .value(CredentialInstallPlan.JWT_SECRET_KEY)
                                .isPresent());
        List<AccessMigrationPhase> rounds =
                new ArrayList<>(AccessMigrationPhase.toEnable(cluster.securityModes(), !withoutTls));
        CredentialInstallPlan hostCredentials = CredentialInstallPlan.of(invocation, cluster, !withoutTls, peerName);
        RestartRoundCoordinator.requireEditable(invocation, cluster, rounds, hostCredentials);
        boolean waitsForClients = !allowLockout
                && !rounds.isEmpty()
                && affectsClients(cluster)
                && (rounds.size() > 1
                        || InsecureClients.of(cluster).quietPeriod().compareTo(quietPeriod) < 0);
        if (waitsForClients) {
            rounds.remove(rounds.size() - 1);
        }
        return new AccessMigration(cluster, rounds, hostCredentials, withoutTls, waitsForClients, tokenExposed);
    }

    /** Returns whether clients must migrate. They are unaffected if only the Raft port changes. */
    private boolean affectsClients(ClusterSecurity cluster) {
        return cluster.securityModes().stream()
                .anyMatch(node ->
                        node.tightenedTo(SecurityStage.CHANGING, !withoutTls).isLenient());
    }

    /** Returns the plan that the operator confirms. The migration must have at least one round. */
    Plan describe(AccessMigration migration) {
        List<AccessMigrationPhase> rounds = migration.rounds();
        String name = invocation.context().name();
        String requirements = withoutTls ? "a token" : "HTTPS, the CA certificate and a token";
        List<String> consequences = new ArrayList<>();
        consequences.add(
                migration.waitsForClients()
                        ? "no client is locked out until you run this command again"
                        : "LOCKED OUT afterward: every client without " + requirements);
        if (rounds.get(0).stage() != SecurityStage.CLOSED) {
            consequences.add("context " + name + " is updated to use " + requirements);
        }
        if (migration.before().members().stream()
                .anyMatch(member -> !ListenAddresses.onLoopback(member.version(), member.config()::value)
                        .isEmpty())) {
            consequences.add("a port that is on loopback by default opens to the network once it requires credentials");
        }
        Plan preparation = Plan.of("Secure " + name, migration.credentials().steps(invocation), consequences);
        return RestartRoundCoordinator.withRounds(preparation, migration.before(), rounds);
    }
}
