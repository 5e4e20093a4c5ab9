package io.raftkv.ctl.feature.kv.history;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the commands that {@code kv history} suggests: {@code kv undo}, or {@code restore keys} across a gap.
 *
 * @param since the start of the requested history
 * @param pointOptions returns the {@code restore keys} options that select a point, or empty if it cannot be restored
 * @param notCovered the reason to give in that case
 */
record UndoHints(
        SuggestedCommands commands,
        Instant since,
        long latestEpoch,
        Function<UndoPoint, Optional<List<String>>> pointOptions,
        String notCovered) {
    private static final Pattern KUBERNETES_NAMESPACE = Pattern.compile("/registry/namespaces/[^/]+");
    /** Kubernetes marks a namespace as terminating and deletes its objects before it deletes the namespace's key. */
    private static final String UNDELETE_NAMESPACE = """
            to undelete a Kubernetes namespace with its objects, follow 'Undelete a namespace':
              raftkvctl runbook show kubernetes
              if you undo only the last change, Kubernetes deletes the namespace again""";

    /** Returns the hints for a history in which no gap follows a change. */
    static UndoHints withoutGap(SuggestedCommands commands, Instant since, long epoch) {
        return new UndoHints(commands, since, epoch, point -> Optional.empty(), "");
    }

    List<String> of(ChangeBurstTracker tracker) {
        List<String> hints = new ArrayList<>();
        Map<ChangeBurst, String> bursts = tracker.bursts();
        if (bursts.keySet().stream().anyMatch(UndoHints::deletesNamespace)) {
            hints.add(UNDELETE_NAMESPACE);
        }
        bursts.forEach((burst, name) -> {
            if (burst.severalKeys() || !deletesNamespace(burst)) {
                hints.add(hint(burst, name, tracker.hasGapSince(burst)));
            }
        });
        if (!commands.selection().prefixes().isEmpty() && tracker.otherDeletions() > 0) {
            hints.add("other deletions in this history: at least " + tracker.otherDeletions()
                    + "; to undo them, run kv undo with their indexes (see -o wide)");
        }
        return hints;
    }

    private static boolean deletesNamespace(ChangeBurst burst) {
        return burst.last().isDeletion()
                && KUBERNETES_NAMESPACE.matcher(burst.last().key()).matches();
    }

    private String hint(ChangeBurst burst, String name, boolean hasGap) {
        SuggestedCommands selected =
                burst.severalKeys() ? commands : commands.forKey(burst.last().keyBytes());
        String description = burst.severalKeys() ? name + " (" + describe(burst) + ")" : name;
        String caveat = burst.severalKeys() && burst.start().isBefore(since.plus(BurstDetector.PAUSE_MAX))
                ? "\n  these changes may have begun earlier; check with an earlier --since"
                : "";
        if (!hasGap && burst.point().epoch() == latestEpoch) {
            return "to undo " + description + ":\n  "
                    + selected.undo(burst.first().index(), burst.last().index()) + caveat;
        }
        Optional<List<String>> point = pointOptions.apply(burst.point());
        return point.map(options -> burst.overwrites() == 0
                        ? options
                        : Stream.concat(options.stream(), Stream.of("--overwrite"))
                                .toList())
                .flatMap(selected::restoreKeys)
                .map(command -> "to restore the values from before " + description + ":\n  " + command + caveat
                        + "\n  a gap in the history prevents kv undo, and this command can also revert later changes;"
                        + " preview it with --dry-run")
                .orElse("cannot undo " + description + ": the history has a gap, and "
                        + (point.isEmpty() ? notCovered : "restore keys does not accept binary keys")
                        + "\n  to rewrite the keys manually, get their full values with --values -o json");
    }

    private static String describe(ChangeBurst burst) {
        return Stream.of(
                                count(burst.overwrites(), "overwrite"),
                                count(burst.deletions(), "deletion"),
                                count(burst.creations(), "new key"))
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining(", "))
                + " between " + burst.start() + " and " + burst.end();
    }

    private static Optional<String> count(long count, String noun) {
        return count == 0 ? Optional.empty() : Optional.of(count + " " + noun + (count == 1 ? "" : "s"));
    }
}
