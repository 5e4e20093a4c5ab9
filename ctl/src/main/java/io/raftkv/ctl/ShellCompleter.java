package io.raftkv.ctl;

import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.Console;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Computes completion candidates for a partial command line. Only a key needs a request to an agent. */
final class ShellCompleter {
    /** The hidden command that the completion scripts call. */
    public static final String COMMAND_NAME = "__complete";

    /** Tests on busy machines override this timeout. */
    private static final String TIMEOUT_MILLIS = "1000";

    private ShellCompleter() {}

    /**
     * Prints candidates. {@code [--] WORD...} prints a line for each completion of the last word, and no keys.
     *
     * <p>The scripts pass {@code --at POSITION -- WORD... TYPED}, where the word at the position is {@code --} for an
     * option and otherwise empty. They receive NUL-terminated strings: {@code words} and all of that position's
     * candidates, or {@code keys} and the keys that begin with {@code TYPED}.
     */
    static void run(List<String> arguments, Map<String, String> environment, Console console) {
        if (arguments.indexOf("--at") != 0) {
            List<String> words = arguments.subList(arguments.indexOf("--") == 0 ? 1 : 0, arguments.size());
            if (!words.isEmpty()) {
                CommandLine line = CommandTree.forArguments(words.subList(0, words.size() - 1), environment, console);
                candidates(words, line.getCommandSpec()).forEach(console.out()::println);
            }
            return;
        }
        String millis = environment.getOrDefault("_RAFTKVCTL_COMPLETION_MILLIS", TIMEOUT_MILLIS);
        Deadline deadline = Deadline.in(Duration.ofMillis(Long.parseLong(millis)));
        int position = Integer.parseInt(arguments.get(1));
        List<String> words = arguments.subList(3, arguments.size() - 1);
        CommandLine line = CommandTree.forArguments(words.subList(0, position), environment, console);
        Optional<KeyCompleter> keys = KeyCompleter.at(position, words, line);
        List<String> candidates = keys.isPresent()
                ? keys.get().candidates(arguments.get(arguments.size() - 1), deadline)
                : candidates(words.subList(0, position + 1), line.getCommandSpec());
        console.out().print(keys.isPresent() ? "keys\0" : "words\0");
        candidates.forEach(candidate -> console.out().print(candidate + "\0"));
    }

    /** Returns the commands, options or values that complete the last word. */
    private static List<String> candidates(List<String> words, CommandSpec spec) {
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
}
