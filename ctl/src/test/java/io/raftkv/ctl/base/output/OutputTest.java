package io.raftkv.ctl.base.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.output.Console.Screen;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how output is escaped, wrapped and formatted for a terminal. */
final class OutputTest {
    /** Contains control sequences that reset the colors, clear the screen and reverse the text direction. */
    private static final String HOSTILE = "k\033[0m\033[2J\u009b1m\r\u202ex";

    private static final String ESCAPED = "k\\u001B[0m\\u001B[2J\\u009B1m\\r\\u202Ex";

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private Output output(OutputFormat format, boolean dumb, int columns) {
        Console console = new Console(
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                true,
                true,
                true,
                new Screen(dumb, () -> columns));
        return new Output(console, format, Verbosity.VERBOSE, true);
    }

    private static String text(ByteArrayOutputStream stream) {
        return stream.toString(StandardCharsets.UTF_8);
    }

    private static CommandReport report() {
        return CommandReport.of("Key", Map.of("key", HOSTILE))
                .line("key ", HOSTILE + "\n")
                .table(Table.withHeadings("KEY", "SIZE").row(Cell.of(HOSTILE, TextStyle.GOOD), 1))
                .name(HOSTILE);
    }

    @Test
    void shouldEscapeControlCharacters() {
        output(OutputFormat.TABLE, true, 80).print(report());
        output(OutputFormat.NAME, true, 80).print(report());

        assertThat(text(out).lines())
                .containsExactly(
                        "key " + ESCAPED + "\\n",
                        "KEY" + " ".repeat(ESCAPED.length() - 1) + "SIZE",
                        ESCAPED + "  1",
                        ESCAPED);
    }

    /** YAML 1.1 parsers do not read an unquoted equals sign as a string. */
    @Test
    void shouldQuoteAmbiguousYamlStrings() {
        output(OutputFormat.YAML, false, 80).print(CommandReport.of("Key", Map.of("value", "=")));

        assertThat(text(out)).contains("value: '='");
    }

    @Test
    void shouldWrapWordsAtTerminalWidth() {
        CommandReport report = CommandReport.of("Finding", Map.of())
                .wrappedLine(5, Cell.of("FAIL ", TextStyle.BAD), "NODE_DOWN node1: ", "it does not answer");

        output(OutputFormat.TABLE, true, 30).print(report);

        assertThat(text(out).lines()).containsExactly("FAIL NODE_DOWN node1: it does", "     not answer");
    }

    @Test
    void shouldNotWidenAColumnForARemarkBetweenRows() {
        Table table = Table.withHeadings("KEY", "SIZE")
                .row("a", 1)
                .spanningRow("nothing is known here")
                .row("b", 2);

        output(OutputFormat.TABLE, true, 80)
                .print(CommandReport.of("Keys", Map.of()).table(table));

        assertThat(text(out).lines()).containsExactly("KEY  SIZE", "a    1", "nothing is known here", "b    2");
    }

    @Test
    void shouldEscapeControlCharactersInMultilineMessages() {
        Output output = output(OutputFormat.TABLE, true, 80);
        output.info(HOSTILE + "\n\tat");
        output.done(HOSTILE);
        output.failed(HOSTILE);
        output.warn(HOSTILE);
        output.verbose(HOSTILE);
        output.prompt(HOSTILE);
        output.printLine(HOSTILE);

        assertThat(text(out)).isEqualTo(ESCAPED + "\n");
        assertThat(text(err).lines())
                .containsExactly(
                        ESCAPED, "\tat", "✓ " + ESCAPED, "✗ " + ESCAPED, "warning: " + ESCAPED, ESCAPED, ESCAPED);
    }

    @Test
    void shouldPreserveTextInMachineReadableOutput() {
        output(OutputFormat.JSON, false, 80).print(report());
        output(OutputFormat.JSON, false, 80).writeRaw("\033".getBytes(StandardCharsets.UTF_8));

        assertThat(text(out)).contains('"' + ESCAPED + '"').endsWith("\033");
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 40, 200})
    void shouldFitProgressLineToTerminalWidth(int columns) {
        try (ProgressBar progress = output(OutputFormat.TABLE, false, columns)
                .progress("reading /var/backups/raftkv/größe/日本/2026-01-01.rkv", 1000)) {
            progress.advance(500);
            progress.note(HOSTILE);
            Await.until(() -> {
                progress.tick();
                return err.size() > 0;
            });
        }

        assertThat(text(err)).contains("reading").doesNotContain("\033");
        assertThat(text(err).split("\r")).allMatch(line -> DisplayWidth.of(line) < columns);
        assertThat(text(err)).matches(line -> columns < 40 || line.contains(" 50%"), "shows the percentage");
    }

    @Test
    void shouldDetectDumbTerminalFromTermVariable(@TempDir Path home) {
        assertThat(CtlRun.with(home).terminal().run("kv").err()).contains("\033");
        assertThat(CtlRun.with(home)
                        .terminal()
                        .environment("TERM", "dumb")
                        .run("kv")
                        .err())
                .contains("error: ")
                .doesNotContain("\033");
    }

    @Test
    void shouldUseNoColorOrAnimationOnDumbTerminal() {
        Output output = output(OutputFormat.TABLE, true, 80);
        output.printRefreshed(CommandReport.of("Key", Map.of()).line(Cell.of("bad", TextStyle.BAD)));
        output.warn("bad");
        ProgressBar progress = output.waiting("stopping node2");
        progress.close();

        assertThat(text(out)).isEqualTo("bad\n");
        assertThat(text(err)).isEqualTo("warning: bad\n");
        assertThat(progress.isAnimated()).isFalse();
    }

    @Test
    void shouldDropOptionalColumnsUntilTableFits() {
        Table table = Table.withHeadings("NODE", "WAL", "STATE", "DISK")
                .row("kv-1.frankfurt.example", "1.2GiB", "up", "41%")
                .withOptionalColumns("WAL", "DISK");

        output(OutputFormat.TABLE, false, 35)
                .print(CommandReport.of("Nodes", "none").table(table));
        output(OutputFormat.WIDE, false, 35)
                .print(CommandReport.of("Nodes", "none").table(table));

        assertThat(text(out)).contains("kv-1.frankfurt.example  up     41%", "1.2GiB");
    }

    @Test
    void shouldRejectAmbiguousSize() {
        for (String size : List.of("1.000 MB", "1,000MB", "20.480KiB")) {
            assertThatThrownBy(() -> HumanSize.parse(size)).hasMessageContaining("is ambiguous");
        }
        assertThat(HumanSize.parse("1.5MB")).isEqualTo(1_500_000);
        assertThat(HumanSize.parse("0.125MB")).isEqualTo(125_000);
    }
}
