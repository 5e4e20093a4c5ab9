package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Runs a procedure's command, interrupts it, and follows the printed advice until it is completed or rolled back. */
final class ProcedureRun {
    private static final int ATTEMPTS_MAX = 5;

    private final RoundSpec spec;
    private final Scene scene;
    private final Workstation workstation;
    private final AdviceFollower advice;
    private final RepetitionCheck repetitions;
    private final Random random;
    private final List<String> events = new ArrayList<>();
    private final Map<String, Integer> configuration;

    ProcedureRun(Scene scene, AdviceFollower advice, RepetitionCheck repetitions, Random random) throws IOException {
        this.spec = scene.spec();
        this.repetitions = repetitions;
        this.scene = scene;
        this.workstation = scene.workstation();
        this.advice = advice;
        this.random = random;
        this.configuration = scene.deployment().configurationOf(scene.before().members());
    }

    /** Returns a summary of what happened. */
    String run() throws Exception {
        List<String> lost = scene.loseHosts();
        String command = scene.command();
        CommandResult result =
                spec.interruption() == Interruption.NONE ? workstation.run(command) : runAndKill(command);
        repetitions.record(result);
        if (result.wasKilled()) {
            Optional<String> operation = unfinishedOperation();
            if (operation.isPresent()) {
                requireReported(operation.get());
                // A cluster that has lost its quorum still needs the procedure after a rollback.
                if (spec.interruption() == Interruption.ABORT && abort(operation.get()) && lost.isEmpty()) {
                    return String.join(", ", events);
                }
            }
            result = resumeOrRepeat(command);
        }
        complete(command, result);
        scene.verify();
        events.add("completed");
        return String.join(", ", events);
    }

    private void requireReported(String operation) throws Exception {
        // Without another fault, resuming is the first step.
        boolean onlyCause = spec.interruption() == Interruption.RESUME && spec.condition() == Condition.NONE;
        List<Finding> findings = Finding.of(workstation, Finding.DOCTOR + (onlyCause ? "" : " --no-hosts"));
        assertThat(findings.stream().limit(onlyCause ? 1 : findings.size()))
                .as("doctor reports the interrupted operation")
                .anyMatch(finding -> finding.remedy().contains(operation));
    }

    private CommandResult attempt(String command) throws Exception {
        CommandResult result = workstation.run(command);
        repetitions.record(result);
        return result;
    }

    private void complete(String command, CommandResult first) throws Exception {
        CommandResult result = first;
        String subcommand = command.replaceFirst("^(\\S+ \\S+ \\S+).*", "$1");
        for (int attempt = 1; !spec.procedure().isComplete(result); attempt++) {
            assertThat(attempt)
                    .as("the advice does not lead to completion: %s", result)
                    .isLessThan(ATTEMPTS_MAX);
            if (result.succeeded()) {
                assertThat(result.output())
                        .as("the advice after a partial result")
                        .contains(subcommand);
            } else {
                assertThat(spec.mustComplete())
                        .as("the procedure has to complete under this condition, but %s", result)
                        .isFalse();
                events.add("exit " + result.exitCode());
                if (events.size() == 1
                        && !result.is(ExitCode.PARTIAL)
                        && unfinishedOperation().isEmpty()) {
                    requireUnchanged(result);
                }
                advice.follow(result);
                // The advice may be the same procedure with corrected options, or to resume it.
                if (advice.lastSuccess()
                        .filter(advised -> advised.command().startsWith(subcommand) || advised.runs("op resume"))
                        .filter(spec.procedure()::isComplete)
                        .isPresent()) {
                    return;
                }
            }
            result = resumeOrRepeat(command);
        }
    }

    private CommandResult resumeOrRepeat(String command) throws Exception {
        Optional<String> operation = unfinishedOperation();
        return attempt(operation
                .map(id -> "raftkvctl op resume " + id + spec.options())
                .orElse(command));
    }

    /** Returns false if the operation has passed its last reversible step, so that it can only be resumed. */
    private boolean abort(String operation) throws Exception {
        for (int attempt = 1; ; attempt++) {
            CommandResult result = attempt("raftkvctl op abort " + operation + " --yes" + spec.options());
            if (result.succeeded()) {
                events.add("rolled back");
                requireUnchanged(result);
                return true;
            }
            events.add("abort exit " + result.exitCode());
            if (result.is(ExitCode.PARTIAL)) {
                return true;
            }
            if (result.advisedCommand()
                    .filter(command -> command.contains("op resume"))
                    .isPresent()) {
                return false;
            }
            assertThat(attempt)
                    .as("the advice does not lead to a rollback: %s", result)
                    .isLessThan(ATTEMPTS_MAX);
            advice.follow(result);
        }
    }

    private void requireUnchanged(CommandResult result) throws Exception {
        assertThat(scene.deployment().configurationOf(scene.before().members()))
                .as("the nodes' files after %s", result)
                .isEqualTo(configuration);
        ClusterView now = scene.deployment().view();
        if (!now.leader().isEmpty()) {
            assertThat(now)
                    .as("the cluster after %s", result)
                    .usingRecursiveComparison()
                    .ignoringFields("leader")
                    .isEqualTo(scene.before());
        }
    }

    private Optional<String> unfinishedOperation() throws Exception {
        return workstation
                .query("raftkvctl op list --unfinished -o name")
                .lines()
                .findFirst();
    }

    private CommandResult runAndKill(String command) throws Exception {
        CommandResult result = workstation.runUntil(command, new InterruptionPoint(scene, random)::await);
        if (result.wasKilled()) {
            events.add("killed after " + result.completedSteps() + " steps");
        }
        return result;
    }
}
