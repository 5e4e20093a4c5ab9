package io.raftkv.ctl;

import io.raftkv.ctl.base.output.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.AutoComplete;
import picocli.CommandLine.Model.CommandSpec;

/** Computes completion candidates for a partial command line. Reads context files but never contacts an agent. */
final class ShellCompleter {
    /** The hidden command that the completion scripts call. */
    public static final String COMMAND_NAME = "__complete";

    private ShellCompleter() {}

    /**
     * Returns the candidates for the last word.
     *
     * @param words the words after the program name; the last is incomplete and may be empty
     */
    public static List<String> candidates(List<String> words, Map<String, String> environment, Console console) {
        if (words.isEmpty()) {
            return List.of();
        }
        List<String> before = words.subList(0, words.size() - 1);
        CommandSpec spec =
                CommandTree.forArguments(before, environment, console).getCommandSpec();
        String typed = words.get(words.size() - 1);
        String[] arguments = words.toArray(new String[0]);
        List<CharSequence> suffixes = new ArrayList<>();
        AutoComplete.complete(spec, arguments, words.size() - 1, typed.length(), typed.length(), suffixes);
        return suffixes.stream()
                .map(suffix -> typed + suffix)
                .filter(word -> typed.startsWith("-") || !word.startsWith("-"))
                .filter(word -> !isShortOption(word))
                .distinct()
                .sorted()
                .toList();
    }

    private static boolean isShortOption(String word) {
        return word.length() == 2 && word.startsWith("-") && !word.equals("--");
    }

    /** Returns the arguments after {@code __complete} and its optional {@code --}. */
    public static List<String> words(List<String> arguments) {
        int from = arguments.size() > 1 && arguments.get(1).equals("--") ? 2 : 1;
        return arguments.subList(from, arguments.size());
    }
}
