package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.remedy.Action;
import io.raftkv.ctl.base.remedy.ActionKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An administrator who follows only the first printed advice after a machine is lost. Unlike {@link AdviceFollower},
 * this administrator cannot repair anything, so every advised command has to work.
 */
final class IncidentResponder {
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(60);
    private static final int COMMANDS_MAX = 10;

    private final Scene scene;
    private final Workstation workstation;
    private final RepetitionCheck repetitions;
    private final List<String> lostHosts;
    private final List<String> commands = new ArrayList<>();

    IncidentResponder(Scene scene, Workstation workstation, RepetitionCheck repetitions, List<String> lostHosts) {
        this.scene = scene;
        this.workstation = workstation;
        this.repetitions = repetitions;
        this.lostHosts = lostHosts;
    }

    /** Follows doctor's first remedy until only backup findings remain, which the round resolves afterward. */
    void followDoctor() throws Exception {
        Instant deadline = Instant.now().plus(SETTLE_TIMEOUT);
        for (Optional<Finding> first = firstFinding(); first.isPresent(); first = firstFinding()) {
            if (apply(first.get().actionsWithout(lostHosts))) {
                deadline = Instant.now().plus(SETTLE_TIMEOUT);
            }
            if (Instant.now().isAfter(deadline)) {
                throw new AssertionError("the advice of doctor does not resolve " + first.get());
            }
        }
    }

    /** Starts the procedure again after its operation was abandoned. */
    void repeatProcedure() throws Exception {
        run(originalCommand());
    }

    String summary() {
        return "completed by " + commands;
    }

    private Optional<Finding> firstFinding() throws Exception {
        return Finding.of(workstation, Finding.DOCTOR).stream()
                .filter(finding -> !finding.code().contains("BACKUP"))
                .findFirst();
    }

    /** Runs the advised commands in order, and returns whether there were any. */
    private boolean apply(List<Action> actions) throws Exception {
        int before = commands.size();
        for (Action action : actions) {
            if (action.kind() == ActionKind.REPEAT) {
                repeatProcedure();
            } else if (Finding.commandOf(action).isPresent()) {
                run(fillPlaceholders(action.command()));
            }
        }
        return commands.size() > before;
    }

    private void run(String command) throws Exception {
        commands.add(command);
        assertThat(commands).as("the advised commands").hasSizeLessThanOrEqualTo(COMMANDS_MAX);
        CommandResult result = workstation.runConfirmed(
                command + (command.contains("--timeout") ? "" : scene.spec().options()));
        repetitions.record(result);
        scene.deployment().requireNoUnsecuredAgent(result);
        if (result.succeeded() || result.is(ExitCode.PARTIAL)) {
            return;
        }
        // An operation's record is untrusted, so resuming may require the arguments of the original command.
        boolean needsArguments = result.runs("op resume")
                && result.is(ExitCode.REFUSED)
                && result.advice()
                        .filter(advice -> advice.startsWith("repeat the command"))
                        .isPresent();
        assertThat(needsArguments).as("the advice works, but %s", result).isTrue();
        repeatProcedure();
    }

    /** Returns the procedure's command, with a spare host instead of a lost host that the command would install. */
    private String originalCommand() throws Exception {
        String command = scene.command();
        for (String lost : lostHosts) {
            if (scene.spec().procedure().newHosts(scene).contains(lost)) {
                command = command.replace(lost, spareHost());
            }
        }
        return command;
    }

    private String fillPlaceholders(String command) throws Exception {
        if (command.matches("raftkvctl recover cluster( node\\d)+ --package FILE")) {
            return command.replace(" --package FILE", scene.command().replaceFirst(".*? --", " --"));
        }
        if (command.startsWith("raftkvctl recover quorum") && !lostHosts.isEmpty()) {
            return Procedure.quorumRecovery(scene, lostHosts);
        }
        if (command.matches("raftkvctl (recover cluster|upgrade run|config apply) .*\\b[A-Z]{3,}\\b.*")
                && scene.command().startsWith(command.replaceFirst("^(\\S+ \\S+ \\S+).*", "$1"))) {
            return originalCommand();
        }
        return (command.contains("HOST") ? command.replaceAll("\\b(NEW_ID|ID|HOST)\\b", spareHost()) : command)
                .replace("BACKUP", "latest");
    }

    private String spareHost() throws Exception {
        List<String> spare = new ArrayList<>(scene.before().spareHosts());
        spare.removeAll(scene.spec().procedure().newHosts(scene));
        spare.removeAll(scene.deployment().view(workstation).members());
        return spare.get(0);
    }
}
