package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Runs a procedure during which a node's host or the workstation is lost. */
final class MachineLossRun {
    private static final Duration LEASE_TIMEOUT = Duration.ofMinutes(1);

    private final Scene scene;
    private final Procedure procedure;
    private final Deployment deployment;
    private final Workstation first;
    private final RepetitionCheck repetitions;
    private final InterruptionPoint point;

    MachineLossRun(Scene scene, RepetitionCheck repetitions, Random random) throws Exception {
        this.scene = scene;
        this.procedure = scene.spec().procedure();
        this.deployment = scene.deployment();
        this.first = scene.workstation();
        this.repetitions = repetitions;
        this.point = new InterruptionPoint(scene, random);
    }

    /** Powers off a host, and follows the actions that doctor advises. Returns a summary. */
    String loseNode(String host) throws Exception {
        scene.loseHosts();
        CommandResult result = first.runUntil(scene.command(), process -> {
            point.await(process);
            assertThat(process.isAlive()).as("the command is still running").isTrue();
            deployment.powerOff(host);
            Workstation.awaitExit(process);
        });
        repetitions.record(result);
        IncidentResponder operator = new IncidentResponder(scene, first, repetitions, List.of(host));
        if (!result.succeeded()) {
            assertThat(result.advice().orElse(""))
                    .as("the first error prints a way out: %s", result)
                    .contains("raftkvctl ");
        }
        operator.followDoctor();
        if (!procedure.hasTakenEffect(scene, deployment.view())) {
            operator.repeatProcedure();
        }
        assertThat(deployment.view().members()).as("the members").doesNotContain(host);
        verify();
        return "lost " + host + ", exit " + result.exitCode() + " after " + result.completedSteps() + " steps, "
                + operator.summary();
    }

    /** Kills the command, and has a second administrator follow doctor. Returns a summary. */
    String loseWorkstation() throws Exception {
        if (procedure != Procedure.TOTAL_LOSS) { // That procedure has just created a kit.
            deployment.createKit();
        }
        Colleague kind = Colleague.of(procedure);
        Workstation second = deployment.addAdministrator(kind, scene.target());
        scene.loseHosts();
        CommandResult result = first.runUntil(scene.command(), point::await);
        assertThat(result.wasKilled()).as("the command was killed: %s", result).isTrue();
        Await.that(
                "the lost workstation's operation is no longer listed as running",
                LEASE_TIMEOUT,
                () -> !second.queryJson("raftkvctl op list --unfinished")
                        .findValuesAsText("state")
                        .contains("running"));
        String operation = first.query("raftkvctl op list --unfinished -o name").strip();
        if (kind == Colleague.SAME_NAMES) {
            continueWhileTheFirstAborts(second, operation);
        }
        IncidentResponder colleague = new IncidentResponder(scene, second, repetitions, List.of());
        colleague.followDoctor();
        ClusterView finished = deployment.view(second);
        assertThat(procedure.hasTakenEffect(scene, finished))
                .as("doctor has led the second administrator to the end of the procedure, in %s", finished)
                .isTrue();
        if (kind == Colleague.NO_REPOSITORY) {
            assertThat(first.require("raftkvctl op resume " + operation).output())
                    .contains("to undo this restore");
            assertThat(first.query("raftkvctl doctor")).doesNotContain("BACKUP_FORK");
        }
        reconnectFirstWorkstation(finished);
        verify();
        return "killed after " + result.completedSteps() + " steps, " + colleague.summary();
    }

    /** The first workstation must not take the second's lease for its own. It may also be too late, and be refused. */
    private void continueWhileTheFirstAborts(Workstation second, String operation) throws Exception {
        second.runUntil(scene.command(), process -> {
            Await.that(
                    "the second workstation holds the lease",
                    LEASE_TIMEOUT,
                    () -> !process.isAlive()
                            || first.queryJson("raftkvctl op list --unfinished")
                                    .findValuesAsText("state")
                                    .contains("running"));
            String abort = first.query("raftkvctl op abort " + operation + " --yes --timeout 3s 2>&1; echo exit $?");
            first.note(abort);
            assertThat(abort).containsPattern("exit 9|has ended: done\\s+exit 6");
            Workstation.awaitExit(process);
        });
    }

    /** The first workstation's outdated journal must neither redo nor undo the finished work. */
    private void reconnectFirstWorkstation(ClusterView finished) throws Exception {
        first.note("the first workstation returns");
        if (procedure == Procedure.TOTAL_LOSS) {
            first.require("raftkvctl login --host " + finished.leader());
        }
        new IncidentResponder(scene, first, repetitions, List.of()).followDoctor();
        first.require("raftkvctl context sync --yes");
        assertThat(deployment.view())
                .as("the cluster after the first workstation has returned")
                .usingRecursiveComparison()
                .ignoringFields("leader")
                .isEqualTo(finished);
    }

    private void verify() throws Exception {
        assertThat(first.require("raftkvctl op list --unfinished -o name 2>/dev/null")
                        .output())
                .as("the unfinished operations")
                .isBlank();
        scene.verify();
    }
}
