package io.raftkv.ctl;

import io.raftkv.config.NameSuggester;
import io.raftkv.ctl.cli.Subcommands;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggests a correction for a mistyped command or option. */
final class CorrectionSuggester {
    private static final int SUGGESTIONS_MAX = 3;

    private CorrectionSuggester() {}

    /** Returns a "did you mean" question, or nothing if no name is close. */
    static Optional<String> of(UnmatchedArgumentException problem) {
        CommandSpec command = problem.getCommandLine().getCommandSpec();
        String typed = problem.getUnmatched().get(0);
        List<String> names = problem.isUnknownOption() ? options(command, typed) : commands(command, typed);
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(names.stream()
                        .limit(SUGGESTIONS_MAX)
                        .collect(Collectors.joining("' or '", "did you mean '", "'?")));
    }

    private static List<String> options(CommandSpec command, String typed) {
        List<String> names = command.options().stream()
                .filter(option -> !option.hidden())
                .map(option -> bareName(option.longestName()))
                .toList();
        return similar(bareName(typed), names).stream().map(name -> "--" + name).toList();
    }

    private static String bareName(String option) {
        return option.replaceAll("(?s)^-+|=.*", "");
    }

    /** Prefers an exact match one level down, because etcdctl users type {@code get} for {@code kv get}. */
    private static List<String> commands(CommandSpec command, String typed) {
        List<String> nested = Subcommands.visible(command).stream()
                .filter(group -> Subcommands.visibleNames(group).contains(typed))
                .map(group -> group.name() + " " + typed)
                .toList();
        return nested.isEmpty() ? similar(typed, Subcommands.visibleNames(command)) : nested;
    }

    private static List<String> similar(String typed, List<String> names) {
        List<String> completions = names.stream()
                .filter(name -> !typed.isEmpty() && name.startsWith(typed))
                .toList();
        return completions.isEmpty()
                ? NameSuggester.closeTo(typed, names).stream().toList()
                : completions;
    }
}
