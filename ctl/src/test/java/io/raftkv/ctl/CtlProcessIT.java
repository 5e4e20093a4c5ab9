package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests behavior that requires a separate raftkvctl process, such as signals, pipes and the process's command line. */
final class CtlProcessIT {
    private static final String LAUNCHER =
            Path.of("target/dist/bin/raftkvctl").toAbsolutePath().toString();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldExit130OnSigint() throws Exception {
        cluster.node(1).degrade("for ever");
        Process process = start(LAUNCHER + " wait --for=healthy --timeout 10m");
        awaitRequests(3);

        kill("INT", process);

        assertThat(process.waitFor()).isEqualTo(130);
        assertThat(text(home.resolve("err"))).doesNotContain("Exception");
    }

    @Test
    void shouldLeaveNoPartialFileWhenExportIsInterrupted() throws Exception {
        putKeys(20_000);
        cluster.node(1).stallAt("cursor=");
        Process process = start(LAUNCHER + " kv export out.ndjson --prefix k --timeout 10m");
        Await.closely(
                () -> "the first page to be written: " + cluster.node(1).requests() + text(home.resolve("err")),
                TIMEOUT,
                () -> Stream.of(home.toFile().listFiles())
                        .anyMatch(file -> file.getName().endsWith(".new") && file.length() > 0));

        kill("INT", process);

        assertThat(process.waitFor()).isEqualTo(130);
        assertThat(text(home.resolve("err"))).contains("out.ndjson was not written");
        assertThat(home.toFile().list()).noneMatch(name -> name.endsWith(".new") || name.equals("out.ndjson"));
    }

    @Test
    void shouldAppendOnlyDataToDescriptorsAndReadATokenFromAPipe() throws Exception {
        putKeys(1);

        Process process = start("set -e; ln -s /proc/self/fd/1 stdout; echo first >log; " + LAUNCHER
                + " kv export stdout --token-file <(echo secret) >>log; " + LAUNCHER
                + " kv export /dev/fd/3 3>>log; echo other | "
                + LAUNCHER + " kv list --token-file -");

        assertThat(process.waitFor()).as(text(home.resolve("err"))).isZero();
        assertThat(home.resolve("stdout")).isSymbolicLink();
        assertThat(Files.readAllLines(home.resolve("log")))
                .hasSize(3)
                .startsWith("first")
                .filteredOn(line -> line.startsWith("{"))
                .hasSize(2);
        assertThat(cluster.node(1).lastAuthorization()).isEqualTo("Bearer other");
    }

    @Test
    void shouldExitSilentlyOnBrokenPipe() throws Exception {
        putKeys(20_000);
        for (String command : new String[] {"kv list", "kv export", "kv list -o json"}) {
            Process process = start("set -o pipefail; " + LAUNCHER + " " + command + " | head -1");

            assertThat(process.waitFor()).as(command).isEqualTo(1);
            assertThat(text(home.resolve("out"))).as(command).isNotEmpty();
            assertThat(text(home.resolve("err"))).as(command).isEmpty();
        }
    }

    @Test
    void shouldFailWhenItsResultCannotBeWritten() throws Exception {
        putKeys(1);
        Process process = start(LAUNCHER + " kv list >/dev/full");

        assertThat(process.waitFor()).isEqualTo(1);
        assertThat(text(home.resolve("err"))).startsWith("error: cannot write to standard output: ");

        assertThat(start(LAUNCHER + " context list -o json >/dev/full").waitFor())
                .isEqualTo(1);
        assertThat(text(home.resolve("err"))).containsOnlyOnce("cannot write to standard output");
    }

    @Test
    void shouldKeepTokensOutOfItsCommandLineAndReadAValueFromStdin() throws Exception {
        cluster.node(1).degrade("for ever");
        Files.writeString(home.resolve("token"), "secret-token");
        Process process = start("export RAFTKVCTL_TOKEN=secret-too; printf secret-value | " + LAUNCHER
                + " kv put k - --token-file token && exec " + LAUNCHER + " wait --for=healthy --token-file token");
        awaitRequests(3);

        String commandLine = text(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
        kill("INT", process);

        assertThat(process.waitFor()).isEqualTo(130);
        assertThat(commandLine).contains("io.raftkv.ctl.RaftkvCtl").doesNotContain("secret");
        assertThat(cluster.value("k")).isEqualTo("secret-value");
        assertThat(cluster.node(1).lastAuthorization()).isEqualTo("Bearer secret-token");
    }

    /** SSH forwards the client's locale name even to hosts on which that locale is not installed. */
    @Test
    void shouldPreserveUtf8KeysInEveryLocale() throws Exception {
        Process process = start("export LC_ALL=xx_XX.UTF-8; " + LAUNCHER + " kv put $'\\303\\244' $'\\303\\266'; "
                + LAUNCHER + " kv put $'\\344' 1");

        assertThat(process.waitFor()).as("the second key is not UTF-8").isEqualTo(2);
        assertThat(cluster.value("ä")).isEqualTo("ö");
    }

    private void putKeys(int keys) {
        for (int i = 0; i < keys; i++) {
            cluster.put(Bytes.utf8(String.format("k%08d", i)), new byte[100]);
        }
    }

    /** Runs the script in bash with the default SIGINT handling, even if the test runner ignores that signal. */
    private Process start(String script) throws IOException {
        String shellCommand = script.contains("|") || script.contains(";") ? script : "exec " + script;
        ProcessBuilder builder = new ProcessBuilder("env", "--default-signal=INT", "bash", "-c", shellCommand)
                .directory(home.toFile())
                .redirectOutput(home.resolve("out").toFile())
                .redirectError(home.resolve("err").toFile());
        builder.environment().remove("JAVA_OPTS"); // The launcher's own JVM options are under test.
        builder.environment().put("RAFTKVCTL_ENDPOINTS", cluster.endpoints());
        builder.environment().put("XDG_CONFIG_HOME", home.toString());
        return builder.start();
    }

    private void awaitRequests(int count) throws InterruptedException {
        Await.closely(
                () -> "the node to receive requests: " + cluster.node(1).requests() + text(home.resolve("err")),
                TIMEOUT,
                () -> cluster.node(1).requests().size() >= count);
    }

    private static void kill(String signal, Process process) throws Exception {
        new ProcessBuilder("sh", "-c", "kill -s " + signal + " " + process.pid())
                .start()
                .waitFor();
    }

    private static String text(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.UTF_8);
    }
}
