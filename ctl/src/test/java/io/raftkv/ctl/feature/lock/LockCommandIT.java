package io.raftkv.ctl.feature.lock;

import static io.raftkv.ctl.feature.lock.ProcessTreeFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code lock} against real agents, and kills or suspends the lock's holder or an agent. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LockCommandIT {
    @TempDir
    private static Path home;

    private static KillableCtl program;

    private final List<Process> holders = new ArrayList<>();
    private ProcessTreeFixture processTreeFixture;

    @BeforeAll
    static void startCluster() {
        program = new KillableCtl(home, new Random(0));
        program.succeed("playground", "start");
        program.succeed("context", "use", "playground");
        // A cluster's first session is slow to open, which would exceed the short TTLs in these tests.
        program.succeed("lock", "first", "--", "true");
    }

    @AfterAll
    static void stopCluster() {
        program.ctl("playground", "stop");
    }

    @BeforeEach
    void prepare() throws IOException {
        processTreeFixture = new ProcessTreeFixture(home);
    }

    @AfterEach
    void stop() throws IOException {
        holders.forEach(Process::destroyForcibly);
        processTreeFixture.close();
    }

    @Test
    void shouldPassCallersStdioLocaleAndPriorityToCommand() throws Exception {
        String script = "cat; echo $LC_ALL ${LANGUAGE-unset} $(($(nice) - $1)); echo trouble >&2; exit 200";
        ProcessBuilder builder = new ProcessBuilder(
                "sh",
                "-c",
                "echo input | \"$0\" lock backup --endpoints \"$1\" -- sh -c \"$2\" sh $(nice) 2>&1",
                Path.of("target/dist/bin/raftkvctl").toAbsolutePath().toString(),
                String.join(",", program.agents().values()),
                script);
        builder.environment().clear();
        builder.environment().putAll(Map.of("PATH", "/usr/bin:/bin", "HOME", home.toString(), "LC_ALL", "POSIX"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        holders.add(process);

        assertThat(statusOf(process)).isEqualTo(200);
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("input\nPOSIX unset 0\ntrouble\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock state", "kv watch state"})
    void shouldPassOnTheCallersEnvironmentLimitsAndSignalState(String command) throws Exception {
        assertThat(stateOfJob(command)).isEqualTo(stateOfJob("")).contains("my.setting=1", "version=v42", "input");
    }

    /** Returns what a job inherits under a command of raftkvctl, or directly if the command is empty. */
    private List<String> stateOfJob(String command) throws Exception {
        String script = """
                ulimit -Sn 500
                exec env -i --default-signal --ignore-signal=PIPE --block-signal=ALRM PATH="$PATH" HOME="$1" \
                    JAVA_HOME="$2" RAFTKVCTL_ENDPOINTS="$3" version=v42 target=prod my.setting=1 IFS=x \
                    latin="$(printf '\\351')" large="$(printf %0100000d 1)" JAVA_OPTS=-javaagent:missing.jar \
                    JAVA_TOOL_OPTIONS=-Xmx1k ${4:+target/dist/bin/raftkvctl -q $4 --} \
                    cat /proc/self/environ /proc/self/limits /proc/self/status -
                """;
        Path output = Files.createTempFile(home, "state", "");
        String endpoints = String.join(",", program.agents().values());
        Process process = new ProcessBuilder(
                        "sh", "-c", script, "sh", home.toString(), System.getProperty("java.home"), endpoints, command)
                .redirectInput(
                        Files.writeString(home.resolve("stdin"), "input\n").toFile())
                .redirectOutput(output.toFile())
                .redirectErrorStream(true)
                .start();
        holders.add(process);
        Await.that(
                "the job has run",
                SOON,
                () -> !process.isAlive()
                        || Files.readString(output, StandardCharsets.ISO_8859_1).endsWith("input\n"));
        return Stream.of(Files.readString(output, StandardCharsets.ISO_8859_1).split("[\0\n]", -1))
                .filter(line -> !line.matches("RAFTKV_LOCK_.*|RAFTKVCTL_REVISION=.*|(?!SigBlk|SigIgn)\\w+:\t.*"))
                .map(line -> line.replace("0".repeat(99_999), "0"))
                // Keeps signals 1 to 32. Signal 33 belongs to glibc, and its state depends on how a process was
                // started.
                .map(line -> line.replaceFirst("^SigIgn:\t\\p{XDigit}{8}", "SigIgn:\t"))
                .sorted()
                .toList();
    }

    @Test
    void shouldForwardSignalsWithoutAThreadDump() throws Exception {
        Process holder = hold("signals", "1m", "trap 'touch USR1' USR1; trap 'touch USR2' USR2");

        KillableCtl.signal("QUIT", holder);
        for (String signal : List.of("USR1", "USR2")) {
            KillableCtl.signal(signal, holder);
            Await.that("the job gets " + signal, SOON, () -> Files.exists(processTreeFixture.file(signal)));
        }

        assertThat(program.output() + Files.readString(home.resolve("out"))).doesNotContain("thread dump");
    }

    @Test
    @Tag("release-processes")
    void shouldListLockRestoredFromBackup() throws Exception {
        String backup = home.resolve("locked.tar.gz").toString();
        Process holder = hold("returns", "10m", "");
        program.succeed("backup", "create", backup);
        holder.destroy();
        statusOf(holder);

        String report = program.succeed("restore", "run", backup, "--yes").out();

        assertThat(report).contains("restored lock  locks/returns", "kv delete KEY --if-revision");
        String revision = report.replaceFirst("(?s).*locks/returns  revision (\\d+).*", "$1");
        program.succeed("kv", "delete", "locks/returns", "--if-revision", revision);
        program.succeed("lock", "returns", "--no-wait", "--", "true");
    }

    @Test
    void shouldKillCommandWhenHolderIsKilled() throws Exception {
        Process holder = hold("killed", "10m", "trap '' TERM HUP");

        holder.destroyForcibly();

        processTreeFixture.awaitEnd();
        assertThat(program.ctl("lock", "killed", "--no-wait", "--", "true").err())
                .contains("pid " + holder.pid() + ": sh, since");
    }

    @Test
    void shouldKillSuspendedHoldersCommandBeforeNextHolderStarts() throws Exception {
        Process holder = hold("stopped", "3s", "trap '' TERM");
        Path seen = home.resolve("seen");

        KillableCtl.signal("STOP", holder);
        String listSurvivors =
                "for pid in $(cat \"$1\"); do grep -s '^State:.[^ZX]' /proc/$pid/status; done >\"$2\"; sleep 120";
        Process next = program.start(
                "lock",
                "stopped",
                "--",
                "sh",
                "-c",
                listSurvivors,
                "sh",
                processTreeFixture.file("pids").toString(),
                seen.toString());
        holders.add(next);
        Await.that("the next one runs", SOON, () -> Files.exists(seen));
        KillableCtl.signal("CONT", holder);

        assertThat(statusOf(holder)).isEqualTo(ExitCode.LOCKED.value());
        assertThat(seen).as("processes of the first command").isEmptyFile();

        KillableCtl.signal("TERM", next);
        assertThat(statusOf(next)).isEqualTo(143);
        assertThat(program.ctl("kv", "get", "locks/stopped").code()).isEqualTo(ExitCode.NOT_FOUND);
    }

    /** Runs last, because it does not restart the node that it kills. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldKeepLockWhenConnectedLeaderHangs() throws Exception {
        Map<String, String> urls = program.agents();
        CtlRun status = program.succeed("status", "-o", "json");
        String leader = Json.mapper().readTree(status.out()).findPath("leader").asText();
        String first = urls.remove(leader);
        String others = String.join(",", urls.values());
        // The next renewal goes to the hung node. Without a renewal, the command is stopped after seven seconds.
        String script = "trap 'exit 42' INT; (sleep 7; touch \"$1/outlasted\") &";
        Process holder = hold("steady", "14s", script, "--endpoints", first + "," + others);

        program.succeed("playground", "pause", leader);
        Await.that(
                "the time is over",
                SOON,
                () -> !holder.isAlive() || Files.exists(processTreeFixture.file("outlasted")));
        program.succeed("playground", "kill", leader);

        assertThat(program.ctl("lock", "steady", "--no-wait", "--", "true").code())
                .isEqualTo(ExitCode.LOCKED);
        KillableCtl.signal("INT", holder);
        assertThat(statusOf(holder)).as(program.output()).isEqualTo(42);
        assertThat(processTreeFixture.runningPids()).isEmpty();
    }

    private Process hold(String name, String ttl, String prelude, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("lock", name, "--ttl", ttl));
        arguments.addAll(List.of(options));
        arguments.addAll(List.of("--", "sh"));
        arguments.addAll(processTreeFixture.arguments(prelude));
        Process holder = program.start(arguments.toArray(String[]::new));
        holders.add(holder);
        processTreeFixture.awaitStart();
        return holder;
    }

    private static int statusOf(Process process) throws InterruptedException {
        assertThat(process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }
}
