package io.raftkv.ctl.feature.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BenchCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).endpoints(cluster.endpoints()).run(arguments);
    }

    @Test
    void shouldBenchmarkWithoutTouchingExistingKeys() {
        run("kv", "put", "mine", "1");

        CtlRun run = run("bench", "run", "--duration", "200ms", "--clients", "1,8");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).containsPattern("put +8 +[0-9,]+ ").containsPattern("get +1 +[0-9,]+ ");
        assertThat(run.outLines()).anyMatch(line -> line.startsWith("node3 "));
        assertThat(cluster.keyCount()).isEqualTo(1);
    }

    @Test
    void shouldCompareWithResultSavedByWindowsShell() throws IOException {
        CtlRun earlier = run("bench", "run", "--duration", "200ms", "--clients", "2", "-o", "json");
        Path file = home.resolve("before.json");
        Files.write(file, ("\uFEFF" + earlier.out().replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE));

        CtlRun run = run("bench", "compare", file.toString());

        assertThat(run.code()).as(run.err()).isIn(ExitCode.OK, ExitCode.UNHEALTHY);
        assertThat(run.out()).containsPattern("put +2 .*×");
    }

    /** A throughput below 75% of the baseline is a regression. */
    @Test
    void shouldExitTenOnRegression() throws IOException {
        Path before = result("before.json", 1000);

        assertThat(run(
                                "bench",
                                "compare",
                                before.toString(),
                                result("same.json", 800).toString())
                        .code())
                .isEqualTo(ExitCode.OK);
        CtlRun slower = run(
                "bench", "compare", before.toString(), result("slow.json", 700).toString());

        assertThat(slower.code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(slower.out()).contains("0.70×");
    }

    private Path result(String name, int rate) throws IOException {
        return Files.writeString(home.resolve(name), """
                {"kind": "Benchmark", "context": "prod", "time": "2026-12-01T10:00:00Z", "leader": "node1",
                 "settings": {"part_seconds": 10, "value_bytes": 256, "clients": [64]}, "nodes": [],
                 "parts": [{"operation": "put", "clients": 64, "operations_per_second": %d, "p99_micros": 900}]}
                """.formatted(rate));
    }

    @Test
    void shouldRejectInvalidResultFile() throws IOException {
        Path file = Files.writeString(home.resolve("notes.txt"), "put 64 1000\n");

        CtlRun run = run("bench", "compare", file.toString());

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("notes.txt", "raftkvctl bench run -o json");
    }

    @Test
    void shouldRequireConfirmationForProtectedContext() {
        run("context", "add", "prod", "--endpoints", cluster.endpoints(), "--protect");

        CtlRun run = CtlRun.with(home).run("bench", "run", "--context", "prod", "--duration", "200ms");

        assertThat(run.code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(run.err()).contains("--confirm prod");
    }
}
