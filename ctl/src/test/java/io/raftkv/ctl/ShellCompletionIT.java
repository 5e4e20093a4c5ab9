package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shipped scripts in real shells, with the program that the build made. */
final class ShellCompletionIT {
    private static final Path PROGRAMS = Path.of("target/dist/bin").toAbsolutePath();
    private static final Path SCRIPTS =
            Path.of("../completions").toAbsolutePath().normalize();

    @TempDir
    private Path home;

    @Test
    void shouldCompleteSubcommands() throws Exception {
        assertThat(complete("sta")).containsExactly("status");
        assertThat(complete("kv", "ex")).containsExactly("export");
    }

    @Test
    void shouldCompleteOptionsAndTheirValues() throws Exception {
        assertThat(complete("kv", "import", "--di")).containsExactly("--dir");
        assertThat(complete("wait", "--for", "=", "ca")).containsExactly("caught-up");
    }

    @Test
    void shouldCompleteContextNamesInEveryFormOfTheOption() throws Exception {
        CtlRun.with(home).run("context", "add", "prod", "--endpoints", "http://127.0.0.1:1");

        assertThat(complete("status", "--context", "")).containsExactly("prod");
        assertThat(complete("status", "--context", "=")).containsExactly("prod");
        assertThat(complete("context", "use", "p")).containsExactly("prod");
    }

    /** The program would take longer than anybody waits for a TAB. */
    @Test
    void shouldCacheCompletionsPerPosition() throws Exception {
        String twice =
                "source \"$1\"; COMP_WORDS=(raftkvctl s); COMP_CWORD=1; _raftkvctl; PATH=/none; COMP_WORDS=(raftkvctl sta);"
                        + " _raftkvctl; printf '%s\\n' \"${COMPREPLY[@]}\"";

        assertThat(run("bash", "--norc", "-c", twice, "bash", script("raftkvctl.bash")))
                .containsExactly("status");
    }

    @Test
    void shouldCompleteInFish() throws Exception {
        String complete = "source $argv[1]; complete -C $argv[2]";

        assertThat(run("fish", "--no-config", "-c", complete, script("raftkvctl.fish"), "raftkvctl sta"))
                .containsExactly("status");
        assertThat(run("fish", "--no-config", "-c", complete, script("raftkvctl.fish"), "raftkvctl kv import --di"))
                .containsExactly("--dir");
    }

    /** Without its completion system, which needs a terminal: what it would be told is printed instead. */
    @Test
    void shouldCompleteInZsh() throws Exception {
        String complete =
                "compdef() {}; compadd() { print -l -- ${(P)2} }; source $1; words=(raftkvctl kv ''); CURRENT=3; _raftkvctl";

        assertThat(run("zsh", "-f", "-c", complete, "zsh", script("_raftkvctl")))
                .contains("get", "put", "export");
    }

    private static String script(String name) {
        return SCRIPTS.resolve(name).toString();
    }

    /** @param words as bash cuts them, after the program's name; the cursor stands behind the last */
    private List<String> complete(String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "bash",
                "--norc",
                "-c",
                "source \"$1\"; shift; COMP_WORDS=(raftkvctl \"$@\"); COMP_CWORD=$#; _raftkvctl;"
                        + " printf '%s\\n' \"${COMPREPLY[@]}\"",
                "bash",
                script("raftkvctl.bash")));
        command.addAll(List.of(words));
        return run(command.toArray(String[]::new));
    }

    private List<String> run(String... command) throws Exception {
        ProcessBuilder shell = new ProcessBuilder(command);
        shell.environment().put("PATH", PROGRAMS + ":" + System.getenv("PATH"));
        shell.environment().put("HOME", home.toString());
        shell.environment().put("XDG_CONFIG_HOME", home.resolve("config").toString());
        Process process = shell.redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        return printed.lines().toList();
    }
}
