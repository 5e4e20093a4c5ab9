package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.DesiredTlsSettings;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.rolling.NodeFile;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.time.Duration;
import java.util.List;

/**
 * Validates and confirms the plan of a command that restarts all nodes several times. The operator confirms once,
 * before the first rolling restart.
 */
final class RestartRoundCoordinator {
    /** Kept short, because an incompatible node is detected immediately and there are up to three rolling restarts. */
    static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(3);

    private RestartRoundCoordinator() {}

    /**
     * Checks that every phase's configuration edits can be applied.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if a setting could not be changed in some phase
     */
    static void requireEditable(
            ClusterSecurity cluster, List<AccessMigrationPhase> phases, CredentialInstallPlan hostCredentials) {
        if (phases.isEmpty()) {
            return;
        }
        Invocation invocation = cluster.invocation();
        for (MemberSecurity member : cluster.members()) {
            NodeFile file = NodeFile.ofConfiguration(
                    invocation.cluster(), member.id(), member.config().file());
            Host host = invocation.hosts().host(invocation.node(member.id()));
            String text = new RemoteFile(host, file.path()).text();
            DesiredTlsSettings tlsFiles = hostCredentials.certificatesOf(invocation, member.id());
            SecurityMode current = member.securityMode();
            for (AccessMigrationPhase phase : phases) {
                text = ConfigEdit.apply(member.id() + ": " + file.path(), text, phase.edits(member, current, tlsFiles));
                current = phase.applyTo(current);
            }
        }
    }

    /** Appends one step for each phase's rolling restart. */
    static Plan withRounds(Plan preparation, ClusterSecurity cluster, List<AccessMigrationPhase> phases) {
        Plan plan = preparation;
        for (AccessMigrationPhase phase : phases) {
            plan = plan.withLastStep(
                    describeStep(cluster, phase.stepName()), describeStep(cluster, phase.description()));
        }
        return plan;
    }

    /** Returns the plan line for one rolling restart. */
    static String describeStep(ClusterSecurity cluster, String description) {
        return "restart " + String.join(", ", cluster.ids()) + (cluster.ids().size() > 1 ? " one at a time: " : ": ")
                + description;
    }

    /** Returns the change that saves the context and then runs the rounds. Without rounds, pass {@link Plan#NONE}. */
    static Change change(ClusterSecurity cluster, Plan plan, Change.Action<ExitCode> rounds) {
        Invocation invocation = cluster.invocation();
        if (plan.equals(Plan.NONE)) {
            return Change.printing(invocation, plan, Consent.NOT_NEEDED, rounds);
        }
        RollingUpdatePlan rolling = RollingUpdatePlan.plan(invocation.cluster(), cluster.status(), cluster.ids());
        return Change.printing(
                invocation,
                plan.withConsequencesAdded(rolling.consequences(OBSERVATION_PERIOD)),
                Consent.toRestart(rolling),
                () -> {
                    cluster.storeContext();
                    return rounds.run();
                });
    }
}
