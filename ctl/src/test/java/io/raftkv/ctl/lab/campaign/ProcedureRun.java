package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs a procedure's command, interrupts it, and follows the printed advice until it is completed or rolled back. */
final class ProcedureRun {
    private static final int ATTEMPTS_MAX = 5;
    private static final int KILL_DELAY_MILLIS_MAX = 600;
    private static final int STARTUP_MILLIS = 250;
    private static final int KILLED = 137;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String JOURNALS = "/root/.local/state/raftkvctl/ops";

    private final RoundSpec spec;
    private final Scene scene;
    private final Workstation workstation;
    private final AdviceFollower advice;
    private final Random random;
    private final List<String> events = new ArrayList<>();
    private final Map<String, Integer> configuration;

    ProcedureRun(RoundSpec spec, Scene scene, AdviceFollower advice, Random random) throws IOException {
        this.spec = spec;
        this.scene = scene;
        this.workstation = scene.workstation();
        this.advice = advice;
        this.random = random;
        this.configuration = scene.deployment().configurationOf(scene.before().members());
    }

    /** Returns a summary of what happened. */
    String run() throws Exception {
        List<String> lost = spec.procedure().lostHosts(scene);
        for (String host : lost) {
            scene.deployment().powerOff(host);
        }
        if (!lost.isEmpty()) {
            Await.that(
                    "the cluster has no leader",
                    Duration.ofMinutes(1),
                    () -> scene.deployment().view().leader().isEmpty());
        }
        String command = spec.procedure().command(scene) + spec.condition().options();
        CommandResult result =
                spec.interruption() == Interruption.NONE ? workstation.run(command) : runAndKill(command);
        if (result.exitCode() == KILLED) {
            Optional<String> operation = unfinishedOperation();
            if (operation.isPresent()) {
                assertThat(Finding.of(workstation, Finding.DOCTOR + " --no-hosts"))
                        .as("doctor reports the interrupted operation")
                        .anyMatch(finding -> finding.remedy().contains(operation.get()));
                // A cluster that has lost its quorum still needs the procedure after a rollback.
                if (spec.interruption() == Interruption.ABORT && abort(operation.get()) && lost.isEmpty()) {
                    return String.join(", ", events);
                }
            }
            result = resumeOrRepeat(command);
        }
        complete(command, result);
        spec.procedure().verify(scene);
        events.add("completed");
        return String.join(", ", events);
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
                // The advice may be the same procedure with corrected options.
                if (advice.lastSuccess()
                        .filter(advised -> advised.command().startsWith(subcommand))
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
        return workstation.run(operation
                .map(id -> "raftkvctl op resume " + id + spec.condition().options())
                .orElse(command));
    }

    /** Returns false if the operation has passed its last reversible step, so that it can only be resumed. */
    private boolean abort(String operation) throws Exception {
        for (int attempt = 1; ; attempt++) {

            CommandResult result = workstation.run("raftkvctl op abort " + operation + " --yes"
                    + spec.condition().options());
            if (result.succeeded()) {
                events.add("rolled back");
                requireUnchanged(result);
                return true;
            }
            events.add("abort exit " + result.exitCode());
            if (result.is(ExitCode.PARTIAL)) {
                return true;
            }
            if (AdviceFollower.remedyOf(result)
                    .filter(remedy -> remedy.text().contains("op resume"))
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

    /** Kills the command during a random step, or at a random time if it has no journal. */
    private CommandResult runAndKill(String command) throws Exception {
        double progress = random.nextDouble();
        int delayMillis = random.nextInt(KILL_DELAY_MILLIS_MAX);
        List<Path> earlier = journals();
        CommandResult result = workstation.runUntil(command, process -> {
            if (!spec.procedure().isJournaled()) {
                process.waitFor(STARTUP_MILLIS + delayMillis, TimeUnit.MILLISECONDS);
                return;
            }
            Await.closely(
                    () -> "the command reaches the selected step",
                    Workstation.COMMAND_TIMEOUT,
                    () -> process.waitFor(20, TimeUnit.MILLISECONDS) || progressOfNewOperation(earlier) > progress);
            // The last step may be too short for a delay.
            process.waitFor(progressOfNewOperation(earlier) < 1 ? delayMillis : 0, TimeUnit.MILLISECONDS);
        });
        if (result.exitCode() == KILLED) {
            events.add("killed after "
                    + result.output()
                            .lines()
                            .filter(line -> line.startsWith("✓"))
                            .count() + " steps");
        }
        return result;
    }

    /** Returns the fraction of its steps that the new operation has started. */
    private double progressOfNewOperation(List<Path> earlier) throws IOException {
        Optional<Path> journal =
                journals().stream().filter(file -> !earlier.contains(file)).findFirst();
        if (journal.isEmpty()) {
            return 0;
        }
        String text = Files.readString(journal.get());
        int started = Pattern.compile("\"step\":(\\d+)")
                .matcher(text)
                .results()
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .max()
                .orElse(0);
        return started == 0
                ? 0
                : (double) started
                        / JSON.readTree(text.substring(text.indexOf('{')))
                                .path("steps")
                                .size();
    }

    private List<Path> journals() throws IOException {
        try (Stream<Path> files = Files.list(workstation.file(JOURNALS))) {
            return files.filter(file -> file.toString().endsWith(".journal")).toList();
        }
    }
}
