package io.raftkv.ctl.feature.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs raftkvctl with the heap of a small container, on input and output that are larger than that heap. */
final class SmallHeapIT {
    private static final int SMALL_KEYS = 100_000;
    private static final int LARGE_KEYS = 150;

    @TempDir
    private static Path home;

    private static KillableCtl program;

    @BeforeAll
    static void start() throws IOException {
        program = new KillableCtl(home, new Random(0));
        program.succeed("playground", "start", "--nodes", "1");
        program.succeed("context", "use", "playground");
        String rows = IntStream.range(0, SMALL_KEYS)
                .mapToObj(i -> "small/" + i + ",value\n")
                .collect(Collectors.joining("", "key,value\n", ""));
        program.succeed(
                "kv",
                "import",
                Files.writeString(home.resolve("small.csv"), rows).toString());
        Path value = Files.writeString(home.resolve("value"), "x".repeat(1_000_000));
        for (int i = 0; i < LARGE_KEYS; i++) {
            program.succeed("kv", "put", "large/" + i, "--file", value.toString());
        }
    }

    @AfterAll
    static void stop() {
        program.ctl("playground", "stop");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            raftkvctl kv list large/ --values | grep -c ^large/           ; 150
            raftkvctl kv list large/ --values -o json | grep -c '"large/' ; 150
            raftkvctl kv list small/ --values | grep -c ^small/           ; 100000
            raftkvctl kv list small/ --values -o json | grep -c '"small/' ; 100000
            """)
    void shouldListInConstantMemory(String script, String count) throws Exception {
        CtlRun run = shell(script);

        assertThat(run.err()).isEmpty();
        assertThat(run.out().strip()).isEqualTo(count);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            truncate -s 60M big; raftkvctl kv put k --file big                              => larger than the limit of 1
            yes | raftkvctl kv put k                                                        => larger than the limit of 1
            mkdir tree; truncate -s 60M tree/big; raftkvctl kv import --dir tree            => the limit for a value is 1
            yes | raftkvctl kv import                                                       => stdin:1: expected a JSON
            { echo '{"key":"k","value":"v","items":['; yes '{},'; } | raftkvctl kv import   => a record is limited to
            { echo '{'; seq -f '"%.0f":1,' 1e7; } | raftkvctl kv import                     => a record is limited to
            { echo 'key,value'; echo 'k,"'; yes x; } | raftkvctl kv import                  => a record is limited to
            { echo 'key,value'; yes x, | tr -d '\\n'; } | raftkvctl kv import               => a record is limited to
            raftkvctl kv list --grep '(?i)\\x{1C80}'                                        => --grep is too complex
            """)
    void shouldRefuseInputAboveALimit(String script, String problem) throws Exception {
        CtlRun run = shell(script);

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(problem);
    }

    /** The agent rejects these values, which are just below raftkvctl's limits. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "mkdir many; for i in 1 2 3 4 5 6 7 8; do truncate -s 15M many/$i; done; raftkvctl kv import --dir many",
                "{ echo key,value; for i in 1 2 3 4 5 6 7 8; do printf 'k%s,%07800000d\\n' $i 0; done; } | raftkvctl kv import"
            })
    void shouldHoldTheLargestValuesThatItAccepts(String script) throws Exception {
        assertThat(shell(script).out()).contains("imported 0 keys, 8 failed");
    }

    @Test
    @Tag("release-processes")
    void shouldWatchFromAnInitialStateOfAnySize() throws Exception {
        CtlRun run = shell("""
                raftkvctl kv watch '' --initial --once -o json 2>&1 >changes | while read -r line; do
                    case $line in watching*) raftkvctl kv put small/0 changed -q >/dev/null ;; *) echo "$line" >&2 ;; esac
                done
                cat changes""");

        List<String> lines = run.outLines();
        assertThat(run.err()).isEmpty();
        assertThat(lines.size()).isEqualTo(SMALL_KEYS + LARGE_KEYS + 3);
        assertThat(lines.get(0)).contains("\"reset\":true").doesNotContain("revision");
        assertThat(lines.get(1)).contains("\"key\":\"large/0\",\"omitted\":true");
        assertThat(lines.get(LARGE_KEYS + 1)).contains("\"key\":\"small/0\",\"value\":\"value\",\"revision\"");
        assertThat(lines.get(lines.size() - 2)).contains("\"revision\"", "\"changes\":[]");
        assertThat(lines.get(lines.size() - 1)).contains("\"value\":\"changed\"");
    }

    @Test
    void shouldPrintOneLineIfTheHeapRunsOut() throws Exception {
        CtlRun run = shell("truncate -s 15M token; RAFTKVCTL_JAVA_OPTS=-Xmx16m raftkvctl kv get k --token-file token");

        assertThat(run.code()).isEqualTo(ExitCode.FAILURE);
        assertThat(run.err()).hasLineCount(1).contains("out of memory", "RAFTKVCTL_JAVA_OPTS=-Xmx");
    }

    private static CtlRun shell(String script) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", script)
                .directory(home.toFile())
                .redirectError(home.resolve("stderr").toFile());
        shell.environment().keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        shell.environment().merge("PATH", Path.of("target/dist/bin").toAbsolutePath() + ":", (path, bin) -> bin + path);
        shell.environment().put("HOME", home.toString());
        shell.environment().put("XDG_CONFIG_HOME", home.resolve("config").toString());
        shell.environment().put("JAVA_OPTS", "-Xmx128m");
        shell.environment().put("RAFTKVCTL_JAVA_OPTS", "-Xmx128m"); // kv watch ignores JAVA_OPTS
        Process process = shell.start();
        byte[] out = process.getInputStream().readAllBytes();
        return new CtlRun(process.waitFor(), out, Files.readString(home.resolve("stderr")));
    }
}
