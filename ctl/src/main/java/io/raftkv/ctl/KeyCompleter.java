package io.raftkv.ctl;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.cli.RootCommand;
import io.raftkv.ctl.feature.lock.LockCommand;
import io.raftkv.ctl.service.keys.KeySegments;
import io.raftkv.util.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Completes a key from the cluster that a command line selects.
 *
 * @param namespace the prefix that the command adds to its argument
 */
record KeyCompleter(RootCommand program, String namespace) {
    /** The options and parameter labels that take a key or a prefix, by top-level command. */
    private static final Map<String, Set<String>> KEY_ARGUMENTS = Map.of(
            "kv", Set.of("KEY", "PREFIX", "SOURCE", "DESTINATION", "--prefix", "--start", "--end"),
            "restore", Set.of("KEY", "--prefix"),
            "token", Set.of("--read", "--write"),
            "lock", Set.of("NAME"));

    /** Marks the word to complete. No real argument can contain this character. */
    private static final String CURSOR = "\0";

    /** Parses the words, and returns empty unless the word at the position is a key. */
    static Optional<KeyCompleter> at(int position, List<String> words, CommandLine line) {
        CommandSpec command = line.getCommandSpec();
        String group = "";
        while (command.subcommands().size() == 1) { // the tree has only the command that the words name
            command = command.subcommands().values().iterator().next().getCommandSpec();
            command.parser().collectErrors(true);
            group = group.isEmpty() ? command.name() : group;
        }
        Set<String> names = KEY_ARGUMENTS.getOrDefault(group, Set.of());
        if (names.isEmpty() || !words.get(position).isEmpty() || words.contains("--key-base64")) {
            return Optional.empty();
        }
        List<String> marked = new ArrayList<>(words);
        marked.set(position, CURSOR);
        line.getCommandSpec().parser().collectErrors(true);
        line.parseArgs(marked.toArray(new String[0]));
        for (ArgSpec argument : command.args()) {
            String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
            if (names.contains(name) && argument.originalStringValues().contains(CURSOR)) {
                return Optional.of(new KeyCompleter(line.getCommand(), group.equals("lock") ? LockCommand.PREFIX : ""));
            }
        }
        return Optional.empty();
    }

    /** Returns nothing after any failure. The lookup has its own thread, because DNS and pipes have no timeout. */
    List<String> candidates(String typed, Deadline deadline) {
        return CompletableFuture.supplyAsync(() -> lookUp(typed, deadline), task -> DaemonThreads.start("keys", task))
                .orTimeout(deadline.remaining().toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> List.of())
                .join();
    }

    private List<String> lookUp(String typed, Deadline deadline) {
        // The invocation is not closed, because that would store the cluster's ID.
        try (AgentClient client = program.invocation().client().withTimeout(deadline.remaining())) {
            return new KeySegments(client, namespace + typed)
                    .list()
                    .map(key -> key.substring(namespace.length()))
                    .filter(key -> !(key.equals(typed) && (typed.isEmpty() || typed.endsWith("/"))))
                    .filter(key -> !typed.isEmpty() || !key.startsWith("-")) // it would become an option
                    .distinct()
                    .sorted()
                    .toList();
        }
    }
}
