package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.hosts.Host.Redaction;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** A command whose outcomes are those of {@link ExitCode}. */
public abstract class CtlCommand extends LeafCommand {
    @Override
    protected final int exitStatus(Invocation invocation) throws IOException {
        return run(invocation).value();
    }

    /** @throws io.raftkv.ctl.output.CtlException whenever the command ends without a result */
    protected abstract ExitCode run(Invocation invocation) throws IOException;

    /** A word that only groups commands: alone it is a usage error that lists them. */
    public abstract static class GroupCommand implements Runnable {
        @Spec
        private CommandSpec spec;

        @Override
        public final void run() {
            throw new ParameterException(
                    spec.commandLine(),
                    "'" + spec.qualifiedName() + "' requires a subcommand: "
                            + String.join(", ", Subcommands.visibleNames(spec)));
        }
    }

    /** A command as it was given, fit to be written down: without values of keys and without secrets. */
    static final class CommandWords {
        private static final String MASK = "***";
        private static final int WORD_MAX = 500;

        private CommandWords() {}

        static List<String> of(CommandSpec command) {
            List<String> words =
                    new ArrayList<>(List.of(command.qualifiedName(" ").split(" ")));
            words.remove(0);
            ParseResult given = command.commandLine().getParseResult();
            for (ArgSpec argument : new LinkedHashSet<>(given.matchedArgs())) { // one for each time it was given
                if (argument instanceof OptionSpec option
                        && option.stringValues().isEmpty()) {
                    words.add(option.longestName());
                }
                for (String value : argument.stringValues()) {
                    if (argument instanceof OptionSpec option) {
                        words.add(option.longestName());
                        if (option.arity().max() == 0) {
                            continue;
                        }
                    }
                    words.add(isSecret(argument) ? MASK : shortened(Redaction.of(value)));
                }
            }
            return words;
        }

        /** Whether it is one that changes something, and is not only to show what it would change. */
        static boolean change(CommandSpec command) {
            OptionSpec dryRun = command.findOption("--dry-run");
            return dryRun != null && !Boolean.TRUE.equals(dryRun.getValue());
        }

        private static boolean isSecret(ArgSpec argument) {
            return argument.userObject() instanceof Field field && field.isAnnotationPresent(Redacted.class);
        }

        private static String shortened(String word) {
            return word.length() <= WORD_MAX ? word : word.substring(0, WORD_MAX) + "...";
        }
    }

    /** An option or parameter whose value is not written down anywhere. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.FIELD)
    public @interface Redacted {}
}
