package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.host.HostOutputRedactor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** A command as it was given, fit to be written down: without values of keys and without secrets. */
final class RedactedCommandLine {
    private static final String MASK = "***";
    private static final int WORD_MAX = 500;

    private RedactedCommandLine() {}

    static List<String> of(CommandSpec command) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName(" ").split(" ")));
        words.remove(0);
        ParseResult given = command.commandLine().getParseResult();
        for (ArgSpec argument : new LinkedHashSet<>(given.matchedArgs())) { // one for each time it was given
            if (argument instanceof OptionSpec option && option.stringValues().isEmpty()) {
                words.add(option.longestName());
            }
            for (String value : argument.stringValues()) {
                if (argument instanceof OptionSpec option) {
                    words.add(option.longestName());
                    if (option.arity().max() == 0) {
                        continue;
                    }
                }
                words.add(isSecret(argument) ? MASK : shortened(HostOutputRedactor.of(value)));
            }
        }
        return words;
    }

    /** Whether it is one that changes something, and is not only to show what it would change. */
    static boolean change(CommandSpec command) {
        OptionSpec dryRun = command.findOption("--dry-run");
        return dryRun != null && !Boolean.TRUE.equals(dryRun.getValue());
    }

    /** A model that the build has prepared holds the annotation's class in place of the field. */
    private static boolean isSecret(ArgSpec argument) {
        return argument.userObject() == Redacted.class
                || (argument.userObject() instanceof Field field && field.isAnnotationPresent(Redacted.class));
    }

    private static String shortened(String word) {
        return word.length() <= WORD_MAX ? word : word.substring(0, WORD_MAX) + "...";
    }
}
