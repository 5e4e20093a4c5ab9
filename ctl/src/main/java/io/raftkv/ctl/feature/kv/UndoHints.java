package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.base.host.HostCommand;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Builds the {@code restore keys} commands that {@code kv history} suggests.
 *
 * @param keys the requested keys that can be passed as text
 * @param options the options that select the same cluster and repository
 * @param since the start of the requested history
 * @param pointOptions returns the options that select a point, or empty if it cannot be restored
 * @param notCovered the reason to give in that case
 */
record UndoHints(
        List<String> keys,
        List<String> prefixes,
        List<String> options,
        Instant since,
        Function<UndoPoint, Optional<List<String>>> pointOptions,
        String notCovered) {
    List<String> of(ChangeBurstTracker tracker) {
        List<String> hints = new ArrayList<>();
        for (ChangeBurst burst : tracker.bursts()) {
            if (burst.severalKeys() && !(keys.isEmpty() && prefixes.isEmpty())) {
                hints.add(
                        hint(burst, describe(burst), point -> command(burst, point, keys, prefixes) + caveats(burst)));
            } else if (!burst.severalKeys() && burst.last().isText()) {
                hints.add(hint(
                        burst,
                        "the last change" + (tracker.anyExpired() ? " by a client" : ""),
                        point -> command(burst, point, List.of(burst.last().key()), List.of())));
            }
        }
        if (!prefixes.isEmpty() && tracker.otherDeletions() > 0) {
            hints.add("other deletions in this history: " + tracker.otherDeletions()
                    + "; to undo them, run restore keys with an index before them (see -o wide)");
        }
        return hints;
    }

    private String hint(ChangeBurst burst, String description, Function<List<String>, String> command) {
        return pointOptions
                .apply(burst.point())
                .map(point -> "to undo " + description + ":\n  " + command.apply(point))
                .orElse("restore keys cannot undo " + description + ": " + notCovered
                        + "\n  to rewrite the keys manually, get their full values with --values -o json");
    }

    private static String describe(ChangeBurst burst) {
        return "the " + burst.changes() + (burst.isOverwrite() ? " overwrites" : " deletions") + " between "
                + burst.before() + " and " + burst.end();
    }

    private String caveats(ChangeBurst burst) {
        return (burst.before().isBefore(since.plus(ChangeBurst.PAUSE_MAX))
                        ? "\n  these changes may have begun earlier; check with an earlier --since"
                        : "")
                + (burst.rewritten()
                        ? "\n  values that were written between these deletions need a later --to-index"
                        : "")
                + (burst.isOverwrite()
                        ? "\n  this also reverts intended changes since that time; preview it with --dry-run"
                        : "");
    }

    private String command(
            ChangeBurst burst, List<String> point, List<String> selectedKeys, List<String> selectedPrefixes) {
        List<String> arguments = new ArrayList<>(List.of("raftkvctl", "restore", "keys"));
        boolean needsSeparator = selectedKeys.stream().anyMatch(key -> key.startsWith("-"));
        if (!needsSeparator) {
            arguments.addAll(selectedKeys);
        }
        selectedPrefixes.forEach(prefix ->
                arguments.addAll(prefix.startsWith("-") ? List.of("--prefix=" + prefix) : List.of("--prefix", prefix)));
        arguments.addAll(point);
        if (burst.isOverwrite()) {
            arguments.add("--overwrite");
        }
        arguments.addAll(options);
        if (needsSeparator) {
            arguments.add("--");
            arguments.addAll(selectedKeys);
        }
        return HostCommand.of(arguments.toArray(String[]::new)).toShellLine();
    }
}
