package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.cli.LeafCommand;
import io.raftkv.ctl.cli.Subcommands;
import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

final class HelpTest {
    private static final CommandLine ROOT = CommandTree.buildAll(Map.of(), Console.system());

    /** Matches the arguments of one call, up to a pipe, a redirection or the end of a substitution. */
    private static final Pattern CALL = Pattern.compile("raftkvctl ((?:'[^']*'|\"[^\"]*\"|[^'\"|<>;&)])+)");

    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)+");

    @TempDir
    private Path home;

    static Stream<Named<CommandSpec>> commands() {
        return withSubcommands(ROOT.getCommandSpec()).map(command -> Named.of(command.qualifiedName(), command));
    }

    private static Stream<CommandSpec> withSubcommands(CommandSpec command) {
        return Stream.concat(
                Stream.of(command), Subcommands.visible(command).stream().flatMap(HelpTest::withSubcommands));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldShowExamplesThatParse(CommandSpec command) {
        String examples = command.commandLine()
                .getUsageMessage(CommandLine.Help.Ansi.OFF)
                .replaceFirst("(?s).*\nExamples:\n(.*?)\n\n.*|.+", "$1");

        List<CommandSpec> called = examples.lines()
                .filter(line -> !line.strip().startsWith("#"))
                .flatMap(line -> CALL.matcher(line).results())
                .map(call -> parse(call.group(1)))
                .toList();

        assertThat(called)
                .containsAnyElementsOf(withSubcommands(command).toList())
                .allMatch(each -> each.userObject() instanceof LeafCommand);
    }

    private static CommandSpec parse(String arguments) {
        String[] words = WORD.matcher(arguments)
                .results()
                .map(word -> word.group().replaceAll("['\"]", ""))
                .toArray(String[]::new);
        List<CommandLine> path = ROOT.parseArgs(words).asCommandLineList();
        return path.get(path.size() - 1).getCommandSpec();
    }

    @Test
    void shouldListTheExitCodesInAHelpTopic() {
        assertThat(run("help exit-codes").outLines())
                .hasSameSizeAs(ExitCode.values())
                .contains("  2  " + ExitCode.USAGE.meaning());
        assertThat(run("--help").out()).contains("exit-codes").doesNotContain(ExitCode.USAGE.meaning());
    }

    @Test
    void shouldOmitAliasesFromTheCommandList() {
        assertThat(run("--help").out()).contains("\n  access ").doesNotContain("\n  auth ", "\n  member ");
        assertThat(run("member --help").out()).contains("remove");
    }

    @Test
    void shouldShowTheHelpOfACommandAsATopic() {
        assertThat(run("help backup create").out())
                .contains("--incremental")
                .isEqualTo(run("backup create --help").out());
        assertThat(run("help backup nothing").err())
                .contains("no help topic 'backup nothing'", "raftkvctl backup --help");
    }

    @ParameterizedTest
    @CsvSource({
        "kv gte a,get",
        "kv del a,delete",
        "stauts,status",
        "get a,kv get",
        "access enabel,enable",
        "status --contxet=prod,--context",
        "status --endpoint x,--endpoints"
    })
    void shouldSuggestTheIntendedName(String typed, String intended) {
        assertThat(run(typed).err()).contains("did you mean '" + intended + "'?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv rm a", "access clsoe", "status --xyz"})
    void shouldNotSuggestADistantOrHiddenName(String typed) {
        assertThat(run(typed).err()).contains("--help").doesNotContain("did you mean");
    }

    @ParameterizedTest
    @CsvSource({
        "member list,cluster nodes",
        "member add node4 host4,join node4 host4",
        "member remove node4,remove node4",
        "auth enable,access enable",
        "auth disable,access disable"
    })
    void shouldResolveAliasToSameCommand(String other, String original) {
        assertThat(parse(other).userObject())
                .isInstanceOf(parse(original).userObject().getClass());
    }

    private CtlRun run(String arguments) {
        return CtlRun.with(home).run(arguments.split(" ", -1));
    }
}
