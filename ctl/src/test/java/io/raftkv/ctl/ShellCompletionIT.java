package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Presses Tab in real shells, with the shipped scripts and the built program. */
final class ShellCompletionIT {

    private static final Path PROGRAMS = Path.of("target/dist/bin").toAbsolutePath();
    private static final Path SCRIPTS =
            Path.of("../completions").toAbsolutePath().normalize();

    /** Each row has the typed arguments, and the arguments after Tab. */
    private static final List<List<String>> CASES =
            """
            sta                                          | status
            kv ex                                        | kv export
            kv import --pru                              | kv import --prune
            wait --for=ca                                | wait --for=caught-up
            status --context pr                          | status --context prod
            status --context=pr                          | status --context=prod
            status --context=                            | status --context=prod
            --context=prod kv ex                         | --context=prod kv export
            --endpoints http://127.0.0.1:1 context use p | --endpoints http://127.0.0.1:1 context use prod
            restore run la                               | restore run latest
            restore run ./before                         | restore run ./before-upgrade.tar.gz
            restore run ./with                           | restore run ./with space.tar.gz
            backup list --repo ma                        | backup list --repo main
            backup list --repo ./back                    | backup list --repo ./backups
            backup list --repo=./back                    | backup list --repo=./backups
            status --token-file tok                      | status --token-file token.txt
            status --token-file=tok                      | status --token-file=token.txt
            status --context=unknown                     | status --context=unknown
            """.lines().map(row -> List.of(row.split(" *\\| "))).toList();

    /** The setup loads the script as the packages install it, and defines a command that records its arguments. */
    private enum Shell {
        BASH("bash --norc", "source $SCRIPTS/raftkvctl.bash; record() { echo \"$*\" >>$HOME/recorded; }"),
        ZSH(
                "zsh -f",
                "bindkey -e; fpath=($SCRIPTS $fpath); autoload compinit; compinit -u;"
                        + " record() { echo \"$*\" >>$HOME/recorded; }"),
        FISH(
                "fish --no-config",
                "set -p fish_complete_path $SCRIPTS; set fish_autosuggestion_enabled 0;"
                        + " function record; echo \"$argv\" >>$HOME/recorded; end");

        private final String command;
        private final String setup;

        Shell(String command, String setup) {
            this.command = command;
            this.setup = setup;
        }
    }

    @TempDir
    private Path home;

    private Path recorded;

    @BeforeEach
    void createFilesAndContext() throws IOException {
        recorded = Files.createFile(home.resolve("recorded"));
        for (String name : List.of("before-upgrade.tar.gz", "with space.tar.gz", "token.txt")) {
            Files.createFile(home.resolve(name));
        }
        CtlRun.with(home).run("context", "add", "prod", "--endpoints", "http://127.0.0.1:1");
        CtlRun.with(home).run("repo", "init", home.resolve("backups").toString(), "--name", "main");
    }

    @ParameterizedTest
    @EnumSource
    void shouldCompleteTheSameInEveryShell(Shell shell) throws Exception {
        Process terminal = start(shell);
        try (Writer keyboard = terminal.outputWriter(StandardCharsets.UTF_8)) {
            type(keyboard, shell.setup + "; record ready");

            Map<String, String> completed =
                    CASES.stream().collect(Collectors.toMap(row -> row.get(0), row -> complete(keyboard, row.get(0))));

            assertThat(completed)
                    .isEqualTo(CASES.stream().collect(Collectors.toMap(row -> row.get(0), row -> row.get(1))));
        } finally {
            stop(terminal);
        }
    }

    @Test
    void shouldReuseCachedCandidatesForTheSameWordPosition() throws Exception {
        Process terminal = start(Shell.BASH);
        try (Writer keyboard = terminal.outputWriter(StandardCharsets.UTF_8)) {
            type(keyboard, Shell.BASH.setup + "; record ready");
            complete(keyboard, "doc");
            // Bash can no longer find raftkvctl, and resetting SECONDS keeps the cache from expiring.
            type(keyboard, "PATH=/none; SECONDS=0; record changed");

            assertThat(complete(keyboard, "sta")).isEqualTo("status");
        } finally {
            stop(terminal);
        }
    }

    /** Starts the shell in a pseudo-terminal. */
    private Process start(Shell shell) throws IOException {
        ProcessBuilder script = new ProcessBuilder("script", "--quiet", "--command", shell.command, "/dev/null")
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("screen").toFile());
        script.environment()
                .putAll(Map.of(
                        "PATH",
                        PROGRAMS + ":" + System.getenv("PATH"),
                        "HOME",
                        home.toString(),
                        "XDG_CONFIG_HOME",
                        home.resolve("config").toString(),
                        "SCRIPTS",
                        SCRIPTS.toString(),
                        "SHELL",
                        "/bin/sh",
                        "TERM",
                        "vt100"));
        return script.start();
    }

    private static void stop(Process terminal) throws InterruptedException {
        terminal.descendants().forEach(ProcessHandle::destroyForcibly);
        terminal.destroyForcibly().waitFor();
    }

    /** Presses Tab, and then Ctrl-A to turn the line into a call of {@code record}. Shells differ in a directory's slash. */
    private String complete(Writer keyboard, String arguments) {
        return type(keyboard, "raftkvctl " + arguments + "\t\001record ")
                .replaceFirst("^raftkvctl ", "")
                .replaceFirst("/$", "");
    }

    /** Enters a line, and returns the text that it records. */
    private String type(Writer keyboard, String line) {
        try {
            Files.writeString(recorded, "");
            keyboard.write(line + "\n");
            keyboard.flush();
            Await.that("the shell has run " + line, Duration.ofSeconds(60), () -> Files.size(recorded) > 0);
            return Files.readString(recorded).strip();
        } catch (Exception e) {
            throw new AssertionError(line, e);
        }
    }
}
