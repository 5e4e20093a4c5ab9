package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.cli.LeafCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Checks that the commands in the documentation and in messages exist, and that the documented ones parse. */
final class DocumentedCommandsTest {
    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    private static final String PROGRAM = "raftkvctl ";
    /** The full command tree is shared because it is slow to build. Picocli resets it for each command line. */
    private static final CommandLine ALL_COMMANDS = CommandTree.buildAll(Map.of(), Console.system());
    /** Matches a raftkvctl command within one Java string literal. */
    private static final Pattern NAMED_IN_A_MESSAGE = Pattern.compile("\"[^\"\\n]*raftkvctl ([a-z]+)[^\"\\n]*\"");

    /** A command in a shell block of a Markdown page. */
    record DocumentedCommand(String page, int line, String text) {
        List<String> arguments() {
            String withoutShellSyntax = text.replaceAll("\\s[#>].*", ""); // Removes a comment or redirection.
            return List.of(withoutShellSyntax.substring(PROGRAM.length()).trim().split("\\s+"));
        }

        @Override
        public String toString() {
            return page + ":" + line + " " + text;
        }
    }

    @ParameterizedTest
    @MethodSource("documentedCommands")
    void shouldParseEveryDocumentedCommand(DocumentedCommand command) {

        CommandLine.ParseResult result =
                ALL_COMMANDS.parseArgs(command.arguments().toArray(String[]::new));

        while (result.hasSubcommand()) {
            result = result.subcommand();
        }
        assertThat(result.commandSpec().userObject())
                .as("%s is a command, not a group", command)
                .isInstanceOf(LeafCommand.class);
        CommandLine prepared = CommandTree.forExecution(command.arguments(), Map.of(), Console.system());
        assertThat(values(prepared.parseArgs(command.arguments().toArray(String[]::new))))
                .as("%s is parsed identically by the generated command model", command)
                .isEqualTo(values(ALL_COMMANDS.getParseResult()));
    }

    private static List<String> values(CommandLine.ParseResult parsed) {
        CommandLine.ParseResult last = parsed;
        while (last.hasSubcommand()) {
            last = last.subcommand();
        }
        return last.commandSpec().args().stream()
                .map(argument -> argument.paramLabel() + " " + argument.stringValues() + " "
                        + (argument.group() == null || !argument.stringValues().isEmpty()
                                ? argument.<Object>getValue()
                                : "not given"))
                .sorted()
                .toList();
    }

    /** Error messages suggest commands, so a renamed command must be renamed there too. */
    @Test
    void shouldMentionOnlyExistingCommandsInMessages() throws IOException {
        Set<String> commands = ALL_COMMANDS.getSubcommands().keySet();
        List<String> unknown = new ArrayList<>();
        int named = 0;
        for (String module : List.of("agent/core", "agent", "ctl")) {
            for (Path source : sources(PROJECT.resolve(module).resolve("src/main/java"))) {
                Matcher message = NAMED_IN_A_MESSAGE.matcher(Files.readString(source));
                while (message.find()) {
                    named++;
                    if (!commands.contains(message.group(1))) {
                        unknown.add(PROJECT.relativize(source) + ": " + message.group());
                    }
                }
            }
        }
        assertThat(unknown).isEmpty();
        assertThat(named).as("commands named in messages").isGreaterThan(10);
    }

    private static List<Path> sources(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    static List<DocumentedCommand> documentedCommands() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(PROJECT.resolve("README.md")));
        for (String directory : List.of("runbooks", "agent/docs")) {
            try (Stream<Path> files = Files.walk(PROJECT.resolve(directory))) {
                files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
            }
        }
        List<DocumentedCommand> commands = new ArrayList<>();
        for (Path page : pages) {
            collect(page, commands);
        }
        assertThat(commands).as("commands found in %s", pages).hasSizeGreaterThan(20);
        return commands;
    }

    private static void collect(Path page, List<DocumentedCommand> commands) throws IOException {
        List<String> lines = Files.readAllLines(page);
        boolean inShellBlock = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).trim().replaceFirst("^\\$ ", "");
            if (line.startsWith("```")) {
                inShellBlock = line.matches("```(bash|sh|console)");
            } else if (inShellBlock && line.startsWith(PROGRAM)) {
                commands.add(new DocumentedCommand(PROJECT.relativize(page).toString(), i + 1, line));
            }
        }
    }
}
