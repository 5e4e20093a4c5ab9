package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

class HelpExamplesTest {
    @Test
    void shouldShowExamplesThatParseForEveryCommand() {
        List<CommandLine> commands = visible(Main.commandLine(List.of("offline")))
                .filter(command -> !command.getCommandName().equals("offline"))
                .toList();
        assertThat(commands).extracting(CommandLine::getCommandName).contains("raftkv-agent", "token", "inspect");
        for (CommandLine command : commands) {
            String[] examples = command.getCommandSpec().usageMessage().footer();
            assertThat(examples).as(command.getCommandName()).hasSizeBetween(1, 3);
            assertThat(command.getUsageMessage(Ansi.OFF)).contains("Examples:").contains(examples);
            for (String example : examples) {
                assertThat(parse(example).getCommandName()).as(example).isEqualTo(command.getCommandName());
            }
        }
    }

    @Test
    void shouldKeepPastAsHiddenAliasForMetrics() {
        Object metrics = parse("raftkv-agent offline metrics data").getCommand();
        Object past = parse("raftkv-agent offline past data").getCommand();
        assertThat(past).isInstanceOf(metrics.getClass());
        assertThat(parse("raftkv-agent offline past metrics").getCommandName()).isEqualTo("past");
        assertThat(parse("raftkv-agent offline --help").getUsageMessage(Ansi.OFF))
                .contains("  metrics ")
                .doesNotContain("past");
    }

    private static Stream<CommandLine> visible(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream()
                        .filter(child -> !child.getCommandSpec().usageMessage().hidden())
                        .flatMap(HelpExamplesTest::visible));
    }

    /** Returns the command that a line selects. Quoted shell expansions are replaced with a number. */
    private static CommandLine parse(String line) {
        List<String> words =
                List.of(line.strip().replaceAll("\"\\$[^\"]*\"", "1").split(" "));
        assertThat(words).startsWith("raftkv-agent");
        List<String> arguments = words.subList(1, words.size());
        List<CommandLine> selected = Main.commandLine(arguments)
                .parseArgs(arguments.toArray(String[]::new))
                .asCommandLineList();
        return selected.get(selected.size() - 1);
    }
}
