package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.service.config.ListenAddresses;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plans {@code access enable}: selects the rounds of restarts that can run now, and checks that they are possible.
 *
 * @param withoutTls whether to enable authentication without TLS
 */
record AccessEnablePlanner(ClusterSecurity cluster, boolean withoutTls) {

    /**
     * Inspects the cluster without changing it. The last round is postponed until all clients have migrated.
     *
     * @param quietPeriod how long all clients must have been using TLS and a token
     * @param allowLockout whether to include the last round even if it locks out clients
     */
    AccessMigration plan(Optional<String> peerName, Duration quietPeriod, boolean allowLockout) throws IOException {
        boolean tokenExposed = !withoutTls
                && cluster.securityModes().stream().anyMatch(node -> node.http() == SecurityStage.OPEN)
                && cluster.members().stream().anyMatch(MemberSecurity::hasJwtSecret);
        List<AccessMigrationPhase> rounds =
                new ArrayList<>(AccessMigrationPhase.toEnable(cluster.securityModes(), !withoutTls));
        CredentialInstallPlan hostCredentials = CredentialInstallPlan.of(cluster, !withoutTls, peerName);
        RestartRoundCoordinator.requireEditable(cluster, rounds, hostCredentials);
        boolean waitsForClients = !allowLockout
                && !rounds.isEmpty()
                && affectsClients()
                && (rounds.size() > 1
                        || InsecureClients.of(cluster).quietPeriod().compareTo(quietPeriod) < 0);
        if (waitsForClients) {
            rounds.remove(rounds.size() - 1);
        }
        return new AccessMigration(cluster, rounds, hostCredentials, withoutTls, waitsForClients, tokenExposed);
    }

    /** Returns whether clients must migrate. They are unaffected if only the Raft port changes. */
    private boolean affectsClients() {
        return cluster.securityModes().stream()
                .anyMatch(node ->
                        node.tightenedTo(SecurityStage.CHANGING, !withoutTls).isLenient());
    }

    /** Returns the plan that the operator confirms. The migration must have at least one round. */
    Plan describe(AccessMigration migration) {
        List<AccessMigrationPhase> rounds = migration.rounds();
        String name = cluster.name();
        String requirements = withoutTls ? "a token" : "HTTPS, the CA certificate and a token";
        List<String> consequences = new ArrayList<>();
        consequences.add(
                migration.waitsForClients()
                        ? "no client is locked out until you run this command again"
                        : "LOCKED OUT afterward: every client without " + requirements);
        if (rounds.get(0).stage() != SecurityStage.CLOSED) {
            consequences.add("context " + name + " is updated to use " + requirements);
        }
        if (cluster.members().stream()
                .anyMatch(member -> !ListenAddresses.onLoopback(member.version(), member.config()::value)
                        .isEmpty())) {
            consequences.add("a port that is on loopback by default opens to the network once it requires credentials");
        }
        Plan preparation = Plan.of("Secure " + name, migration.credentials().steps(cluster.invocation()), consequences);
        return RestartRoundCoordinator.withRounds(preparation, cluster, rounds);
    }
}
