package io.raftkv.ctl.lab.campaign;

import io.raftkv.api.ExitCode;
import java.util.ArrayList;
import java.util.List;

/** Detects a command that fails, and then succeeds when it is repeated although nothing was repaired. */
final class RepetitionCheck {
    private final List<CommandResult> failuresSinceRepair = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    /** Records a command that was meant to change something. Any success other than a wait counts as a repair. */
    void record(CommandResult result) {
        if (result.wasKilled() || result.is(ExitCode.CONFIRMATION_NEEDED) || result.runs("wait")) {
            return;
        }
        if (!result.succeeded()) {
            failuresSinceRepair.add(result);
            return;
        }
        failuresSinceRepair.stream()
                .filter(failure -> repeats(result, failure))
                .findFirst()
                .ifPresent(failure ->
                        violations.add("'" + result.command() + "' succeeded with nothing repaired, after " + failure));
        recordRepair();
    }

    void recordRepair() {
        failuresSinceRepair.clear();
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    /** Resuming repeats a failed step, but a refused command has not run any step. */
    private static boolean repeats(CommandResult success, CommandResult failure) {
        return normalized(success).equals(normalized(failure))
                || (success.runs("op resume") && !failure.is(ExitCode.REFUSED));
    }

    private static String normalized(CommandResult result) {
        return result.command().replaceAll(" --yes| --(confirm|timeout) \\S+", "");
    }
}
