package io.raftkv.ctl.feature.backup.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code backup drill}, a test restore into a temporary agent, next to a running cluster. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("seeded")
final class BackupDrillIT {
    private static final int KEYS = 30;
    private static final Duration GONE_WITHIN = Duration.ofSeconds(60);

    @TempDir
    private Path home;

    private Path work;
    private KillableCtl ctl;

    @BeforeEach
    void backUp() throws Exception {
        ctl = new KillableCtl(home, new Random(1));
        work = Files.createDirectory(home.resolve("work"));
        ctl.succeed("playground", "start", "--nodes", "1");
        Path keys = home.resolve("keys.ndjson");
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < KEYS; i++) {
            lines.append("{\"key\":\"key%02d\",\"value\":\"secret-%d\"}\n".formatted(i, i));
        }
        Files.writeString(keys, lines);
        ctl.succeed("kv", "import", keys.toString(), "--context", "playground", "--yes");
        ctl.succeed("repo", "init", home.resolve("repo").toString(), "--name", "main");
        ctl.succeed("backup", "create", "--repo", "main", "--context", "playground");
    }

    @AfterEach
    void stopPlayground() {
        ctl.ctl("playground", "stop");
    }

    private CtlRun drill(String... more) {
        return ctl.ctl(Stream.concat(
                        Stream.of("backup", "drill", "--work-dir", work.toString(), "--context", "playground"),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private JsonNode newestBackup() throws IOException {
        return Json.mapper()
                .readTree(ctl.succeed("backup", "list", "-o", "json").out())
                .path("backups")
                .get(0);
    }

    @Test
    void shouldVerifyBackupAndCompareItWithLiveCluster() throws Exception {
        ctl.succeed("kv", "put", "key03", "secret-new", "--context", "playground");
        ctl.succeed("kv", "delete", "key04", "--context", "playground");

        CtlRun run = drill("-o", "json", "--metrics-dir", home.toString());

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        JsonNode result = Json.mapper().readTree(run.out()).path("result");
        assertThat(result.path("key_count").asInt()).isEqualTo(KEYS);
        assertThat(result.path("state_hash").asText())
                .isEqualTo(newestBackup().path("state_hash").asText());
        assertThat(result.path("values").path("same").asInt()).isEqualTo(KEYS - 2);
        assertThat(result.path("values").path("changed_since").asInt()).isEqualTo(2);
        assertThat(result.path("times").path("restore_millis").asLong()).isPositive();
        assertThat(run.out() + run.err()).doesNotContain("secret-");
        assertThat(newestBackup().path("drill").path("good").asBoolean()).isTrue();
        assertThat(home.resolve("raftkv_backup_playground_main.prom"))
                .content()
                .contains("raftkv_backup_last_drill_timestamp_seconds{");
        assertThat(work).isEmptyDirectory();
        ctl.succeed("health", "--context", "playground");
    }

    @Test
    @Tag("weekly-processes")
    void shouldRestoreChainWithoutClusterAndHonorQuiet() throws Exception {
        ctl.succeed("kv", "put", "later", "secret-later", "--context", "playground");
        ctl.succeed("backup", "create", "--incremental", "--repo", "main", "--context", "playground");
        assertThat(newestBackup().path("parent").asText()).startsWith("b-");
        ctl.succeed("playground", "stop", "--keep");

        CtlRun run = drill("--quiet", "--sample", "3");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .contains((KEYS + 1) + " keys, each read", "3 values sampled", "not compared with the live cluster: ");
        assertThat(run.err()).isEmpty();
    }

    /** The forged archive's checksums are valid, so only a restore that reads every key detects the change. */
    @Test
    @Tag("weekly-processes")
    void shouldDetectValueCorruptedBeforeBackup() throws Exception {
        ctl.succeed("kv", "put", "key05", "secret-good", "--context", "playground");
        ctl.succeed("playground", "kill", "node1");
        Path data = home.resolve(".local/state/raftkvctl/playgrounds/playground/node1/data");
        Path original = home.resolve("honest.tar.gz");
        Path forged = home.resolve("forged.tar.gz");
        ctl.succeed("backup", "create", "--offline", data.toString(), original.toString());
        ForgedArchive.write(original, data, "secret-good", "secret-evil", forged);

        ctl.succeed("backup", "verify", forged.toString());
        CtlRun run = drill(forged.toString());

        assertThat(drill(original.toString()).code()).isEqualTo(ExitCode.OK);
        assertThat(run.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(run.err()).contains("state hash at index ", ": the restore produced ");
        assertThat(work).isEmptyDirectory();
    }

    /** An interrupted drill must leave no process and record no result. The next drill must delete its files. */
    @Test
    @Tag("weekly-processes")
    void shouldCleanUpAfterKillOrInterruptAtAnyPoint() throws Exception {
        long started = System.nanoTime();
        assertThat(drill().code()).isEqualTo(ExitCode.OK);
        long drillNanos = System.nanoTime() - started;
        Campaign.of("drill killed", 3, 100)
                .forEachSeed(seed ->
                        killOnce(new Random(seed), Victim.values()[(int) (seed % Victim.values().length)], drillNanos));

        CtlRun last = drill();

        assertThat(last.code()).as(last.err()).isEqualTo(ExitCode.OK);
        assertThat(work).isEmptyDirectory();
        ctl.succeed("backup", "verify", "--read-data");
    }

    private enum Victim {
        RAFTKVCTL,
        RAFTKVCTL_BY_CONTROL_C,
        ITS_AGENT
    }

    private void killOnce(Random random, Victim victim, long drillNanos) throws Exception {
        List<Path> earlierLeftovers = new LocalDisk().list(work);
        Process process = ctl.start("backup", "drill", "--work-dir", work.toString(), "--context", "playground");
        boolean ended = process.waitFor((long) (random.nextDouble() * drillNanos), TimeUnit.NANOSECONDS);
        switch (victim) {
            case RAFTKVCTL_BY_CONTROL_C -> KillableCtl.signal("INT", process);
            case ITS_AGENT -> process.descendants().forEach(ProcessHandle::destroyForcibly);
            case RAFTKVCTL -> process.destroyForcibly();
        }
        assertThat(process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS))
                .isTrue();

        Await.that(
                "all of the drill's processes have exited",
                GONE_WITHIN,
                () -> processesOn(work).isEmpty());
        if (victim == Victim.RAFTKVCTL_BY_CONTROL_C && !ended) {
            // After an early Ctrl-C, the files of a previously killed drill may still exist.
            assertThat(earlierLeftovers).as(ctl.output()).containsAll(new LocalDisk().list(work));
            assertThat(process.exitValue()).isIn(0, 130);
        }
        assertThat(newestBackup().path("drill").path("good").asBoolean())
                .as("an interrupted drill does not mark the backup as failed")
                .isTrue();
    }

    private static List<String> processesOn(Path directory) throws IOException {
        try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
            return processes
                    .filter(process -> process.getFileName().toString().matches("\\d+"))
                    .map(BackupDrillIT::commandLine)
                    .filter(line -> line.contains(directory.toString()))
                    .toList();
        }
    }

    private static String commandLine(Path process) {
        try {
            return Files.readString(process.resolve("cmdline"), java.nio.charset.StandardCharsets.ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }
}
