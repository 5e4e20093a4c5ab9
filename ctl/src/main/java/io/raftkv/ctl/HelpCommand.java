package io.raftkv.ctl;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints the help of a command, or a topic that applies to all commands. */
@Command(
        name = "help",
        description = "Show help for a command, the exit codes or the environment variables.",
        footer = {"raftkvctl help backup create", "raftkvctl help exit-codes"})
final class HelpCommand extends CtlCommand {
    private static final String EXIT_CODES = "exit-codes";
    private static final String ENVIRONMENT = "environment";

    @Parameters(
            paramLabel = "TOPIC",
            completionCandidates = Topics.class,
            description = "A command, 'exit-codes' or 'environment'.")
    private List<String> topic;

    @Override
    protected ExitCode run(Invocation invocation) {
        List<String> words = topic == null ? List.of() : topic;
        String text = switch (String.join(" ", words)) {
            case EXIT_CODES ->
                Stream.of(ExitCode.values())
                        .map(code -> "%3d  %s\n".formatted(code.value(), code.meaning()))
                        .collect(Collectors.joining());
            case ENVIRONMENT ->
                EnvironmentVariableHelp.descriptions().entrySet().stream()
                        .map(variable -> "%-21s %s\n".formatted(variable.getKey(), variable.getValue()))
                        .collect(Collectors.joining());
            default -> usage(words);
        };
        invocation.output().writeRaw(text.getBytes(StandardCharsets.UTF_8));
        return ExitCode.OK;
    }

    private static String usage(List<String> words) {
        CommandLine command = CommandTree.buildAll(Map.of(), Console.system());
        for (String word : words) {
            CommandLine subcommand = command.getSubcommands().get(word);
            if (subcommand == null) {
                throw CtlException.usage(
                        "there is no help topic '" + String.join(" ", words) + "'",
                        command.getCommandSpec().qualifiedName() + " --help");
            }
            command = subcommand;
        }
        return command.getUsageMessage(CommandLine.Help.Ansi.OFF);
    }

    /** Supplies the topics for shell completion. */
    static final class Topics implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            Stream<String> commands = CommandTree.groups().stream()
                    .flatMap(commandCategory -> commandCategory.entries().stream())
                    .map(CommandEntry::name);
            return Stream.concat(Stream.of(EXIT_CODES, ENVIRONMENT), commands).iterator();
        }
    }
}
