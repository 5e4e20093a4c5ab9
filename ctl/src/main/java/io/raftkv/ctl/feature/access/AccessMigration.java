package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.RotatedSecret;
import io.raftkv.ctl.service.credentials.RotationRecords;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.io.IOException;
import java.util.List;

/**
 * The migration that one run of {@code access enable} performs. Each round is a rolling restart that is journaled
 * as a separate {@link SecurityStageOperation}.
 *
 * @param before the cluster's state when the migration was planned
 * @param credentials the credentials that the first round installs
 * @param withoutTls whether authentication is enabled without TLS
 * @param waitsForClients whether the last round is postponed until all clients have migrated
 * @param tokenExposed whether the cluster token has been sent over the network in plaintext
 */
record AccessMigration(
        ClusterSecurity before,
        List<AccessMigrationPhase> rounds,
        CredentialInstallPlan credentials,
        boolean withoutTls,
        boolean waitsForClients,
        boolean tokenExposed) {
    AccessMigration {
        rounds = List.copyOf(rounds);
    }

    /** Runs the rounds, updates the context after each round, and returns the cluster's new state. */
    ClusterSecurity execute(Invocation invocation) throws IOException {
        ClusterSecurity cluster = updateContext(invocation, before, before.securityModes());
        for (AccessMigrationPhase phase : rounds) {
            CredentialInstallPlan toInstall = phase.equals(rounds.get(0)) ? credentials : CredentialInstallPlan.NONE;
            new SecurityStageOperation(invocation).execute(cluster, phase, toInstall);
            List<SecurityMode> reached =
                    cluster.securityModes().stream().map(phase::applyTo).toList();
            cluster = updateContext(invocation, cluster, reached);
        }
        if (!rounds.isEmpty()) { // an earlier recovery kit would rebuild the cluster without this protection
            new RotationRecords(invocation.client()).record(RotatedSecret.JWT_SECRET, invocation.output());
        }
        return cluster;
    }

    /**
     * Updates the context to use the protocol and credentials that all nodes accept. TLS is enabled first; a token is
     * added only once the nodes also use TLS with each other.
     *
     * @param nodes the nodes' current security modes
     * @return the cluster as seen through the updated context
     */
    private ClusterSecurity updateContext(Invocation invocation, ClusterSecurity cluster, List<SecurityMode> nodes)
            throws IOException {
        if (nodes.stream().noneMatch(node -> node.http() == SecurityStage.OPEN)) {
            for (String id : cluster.ids()) {
                NodeEntry node = invocation.context().node(id).orElseThrow();
                if (!Endpoint.parse(node.http()).secure()) {
                    invocation.contextTls().enableTls(node);
                    invocation.setChanged(true);
                }
            }
        }
        if (nodes.stream()
                .allMatch(node -> node.tokens() != SecurityStage.OPEN
                        && (withoutTls || !node.http().isBefore(SecurityStage.CHANGING)))) {
            AdminTokenProvisioner.ensureAdministrator(invocation, cluster.ids().get(0));
        }
        return ClusterSecurity.fetchForChange(invocation);
    }
}
