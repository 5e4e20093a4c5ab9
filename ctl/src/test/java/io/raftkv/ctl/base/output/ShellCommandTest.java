package io.raftkv.ctl.base.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.util.ShellCommand;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the quoting of arguments against a real shell. */
public final class ShellCommandTest {
    /** Names that an operator, a script or an attacker could put into an inventory. */
    public static final List<String> HOSTILE = List.of(
            "",
            " ",
            "a b",
            "it's",
            "'",
            "''\\''",
            "\"",
            "$(touch pwned)",
            "`touch pwned`",
            "${HOME}",
            "a\nb",
            "\n",
            "trailing\n",
            "-rf",
            "--",
            "*",
            "?",
            "[a-z]*",
            "~",
            "~root",
            "!!",
            "a;touch pwned",
            "a&&touch pwned",
            "a|touch pwned",
            "#comment",
            "\\",
            "\\n",
            "a\\",
            "\t",
            "\r",
            "{a,b}",
            "a=b",
            "%C",
            "ü€😀",
            "\u0001\u001b[31m");

    @TempDir
    private Path directory;

    @Test
    void shouldSurviveARealShellUnchanged() throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\0' " + ShellCommand.line(HOSTILE))
                .directory(directory.toFile())
                .start();

        String printed = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(shell.waitFor()).isZero();
        assertThat(List.of(printed.split("\0", -1)).subList(0, HOSTILE.size())).isEqualTo(HOSTILE);
        assertThat(Files.list(directory)).as("no injected command ran").isEmpty();
    }

    @Test
    void shouldPrintACommandThatAShellReadsBackFromTheTerminal() throws Exception {
        String shown = TerminalEscaper.escapeMessage(ShellCommand.command("printf %s %s", "%s\\0", HOSTILE));
        Process shell = new ProcessBuilder("bash").directory(directory.toFile()).start();
        try (var input = shell.getOutputStream()) {
            input.write(shown.getBytes(StandardCharsets.UTF_8));
        }

        String printed = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(shown).hasLineCount(1);
        assertThat(List.of(printed.split("\0", -1)).subList(0, HOSTILE.size())).isEqualTo(HOSTILE);
        assertThat(directory).as("no injected command ran").isEmptyDirectory();
    }

    @Test
    void shouldNotQuoteSafeArguments() {
        assertThat(ShellCommand.line(List.of("systemctl", "start", "--", "raftkv.service")))
                .isEqualTo("systemctl start -- raftkv.service");
    }

    @Test
    void shouldRejectNulInArgument() {
        assertThatThrownBy(() -> HostCommand.of("echo", "a\0b")).hasMessageContaining("NUL");
    }
}
