package io.raftkv.ctl.cli;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.host.HostOutputRedactor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Reconstructs a command line for the audit log, with secrets and stored values masked. */
final class CommandLineRedactor {
    private static final String MASK = "***";
    private static final int ARGUMENT_CHARS_MAX = 500;

    private CommandLineRedactor() {}

    static List<String> of(CommandSpec command) {
        List<String> arguments =
                new ArrayList<>(List.of(command.qualifiedName(" ").split(" ")));
        arguments.remove(0);
        ParseResult parsed = command.commandLine().getParseResult();
        // A repeated argument is matched once per occurrence.
        for (ArgSpec argument : new LinkedHashSet<>(parsed.matchedArgs())) {
            if (argument instanceof OptionSpec option && option.stringValues().isEmpty()) {
                arguments.add(option.longestName());
            }
            for (String value : argument.stringValues()) {
                if (argument instanceof OptionSpec option) {
                    arguments.add(option.longestName());
                    if (option.arity().max() == 0) {
                        continue;
                    }
                }
                arguments.add(isSecret(argument) ? MASK : truncate(HostOutputRedactor.of(value)));
            }
        }
        return arguments;
    }

    /** Returns the command as it was typed, quoted for a shell. Secrets are masked. */
    static String forShell(CommandSpec command) {
        List<String> masked = of(command);
        List<String> words = masked.stream().anyMatch(word -> word.contains(MASK))
                ? masked
                : command.root().commandLine().getParseResult().originalArgs();
        return command(
                "raftkvctl %s", words.stream().map(HostOutputRedactor::of).toList());
    }

    /** Returns whether the command makes changes and is not a dry run. */
    static boolean isMutating(CommandSpec command) {
        OptionSpec dryRun = command.findOption("--dry-run");
        return dryRun != null && !Boolean.TRUE.equals(dryRun.getValue());
    }

    /**
     * Returns whether the argument must be masked. A model generated at build time holds the annotation's class instead
     * of the field.
     */
    private static boolean isSecret(ArgSpec argument) {
        return argument.userObject() == Redacted.class
                || (argument.userObject() instanceof Field field && field.isAnnotationPresent(Redacted.class));
    }

    private static String truncate(String word) {
        return word.length() <= ARGUMENT_CHARS_MAX ? word : word.substring(0, ARGUMENT_CHARS_MAX) + "...";
    }
}
