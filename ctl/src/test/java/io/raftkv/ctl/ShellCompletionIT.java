package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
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
import org.junit.jupiter.api.Tag;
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

    private static final List<String> KEYS = List.of(
            "app/db/host",
            "app/name",
            "locks/job",
            "two words/it's \"so\"",
            "run$(touch pwned)`touch pwned`;!x*",
            "urn:a=b/c:d",
            "line\nfeed/\033[2J",
            "fork a",
            "fork$b",
            "~root",
            "$HOME",
            "été/à");

    /** Each row has the keystrokes, and the resulting arguments. A final Z shows whether Tab has added a space. */
    private static final List<List<String>> KEY_CASES = List.of(
            List.of("kv get ap\tZ", "kv|get|app/Z"),
            List.of("kv get ap\td\t\tZ", "kv|get|app/db/host|Z"),
            List.of("kv list --prefix=ap\tZ", "kv|list|--prefix=app/Z"),
            List.of("lock \tZ", "lock|job|Z"),
            List.of("kv get tw\t\tZ", "kv|get|two words/it's \"so\"|Z"),
            List.of("kv get 'two words/i\t", "kv|get|two words/it's \"so\""),
            List.of("kv get ru\t", "kv|get|run$(touch pwned)`touch pwned`;!x*"),
            List.of("kv get \"ru\t", "kv|get|run$(touch pwned)`touch pwned`;!x*"),
            List.of("kv get ur\t\t", "kv|get|urn:a=b/c:d"),
            List.of("kv get li\t\t", "kv|get|line\nfeed/\033[2J"),
            List.of("kv get fo\tZ", "kv|get|forkZ"),
            List.of("kv get \\~\t", "kv|get|~root"),
            List.of("kv get \\$\t", "kv|get|$HOME"),
            List.of("kv get é\t\t", "kv|get|été/à"),
            List.of("kv get tok\t", "kv|get|tok"));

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

    @ParameterizedTest
    @EnumSource
    @Tag("release-processes")
    void shouldCompleteAndQuoteKeys(Shell shell) throws Exception {
        Process terminal = start(shell);
        try (FakeCluster cluster = FakeCluster.of(1);
                Writer keyboard = terminal.outputWriter(StandardCharsets.UTF_8)) {
            KEYS.forEach(key -> cluster.put(Bytes.utf8(key), new byte[0]));
            CtlRun.with(home).run("context", "add", "keys", "--endpoints", cluster.endpoints());
            CtlRun.with(home).run("context", "use", "keys");
            Files.writeString(home.resolve("join"), "IFS='|'; printf %s \"$*\" >\"$HOME/recorded\"");
            type(keyboard, shell.setup + "; record ready");

            assertThat(KEY_CASES.stream()
                            .map(row -> type(keyboard, "raftkvctl " + row.get(0) + "\001sh join "))
                            .toList())
                    .containsExactlyElementsOf(KEY_CASES.stream()
                            .map(row -> "raftkvctl|" + row.get(1))
                            .toList());
            assertThat(home.resolve("pwned")).doesNotExist();
            if (shell != Shell.FISH) { // fish hides the words after the cursor from a completion
                String back = "\002".repeat(" --context prod".length());
                assertThat(type(keyboard, "raftkvctl kv get ap --context prod" + back + "\t\001record "))
                        .isEqualTo("raftkvctl kv get ap --context prod");
            }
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
                        "LC_ALL",
                        "C.UTF-8",
                        "_RAFTKVCTL_COMPLETION_MILLIS",
                        "30000",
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
