package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeClock;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Incremental backups of a real node with the default WAL settings. Requires libfaketime. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("weekly-processes")
final class RetainedLogIT {
    private static final int MEGABYTES = 150;

    @TempDir
    private Path home;

    private KillableCtl ctl;

    private void start(Map<String, String> clock) throws Exception {
        ctl = new KillableCtl(home, new Random(1));
        succeedWith(clock, "playground start --nodes 1");
        ctl.succeed("context", "use", "playground");
        ctl.succeed("repo", "init", home.resolve("repo").toString(), "--name", "main");
    }

    @AfterEach
    void stop() {
        ctl.ctl("playground", "stop");
    }

    @Test
    void shouldRestoreTheMomentBeforeARunawayClientEvenAfterASnapshotAndARestart() throws Exception {
        start(Map.of());
        ctl.succeed("backup", "create", "--incremental");
        ctl.succeed("kv", "put", "setting", "good");
        Instant beforeBadWrite = Instant.now();
        Await.that(
                "the clock advances",
                Duration.ofSeconds(5),
                () -> System.currentTimeMillis() > beforeBadWrite.toEpochMilli());
        ctl.succeed("kv", "put", "setting", "bad");
        String megabyte = "x".repeat(1_000_000);
        HttpClient http = HttpClient.newHttpClient();
        URI key = URI.create(ctl.agents().get("node1") + "/keys/runaway");
        // The small writes move the large ones out of the compaction margin.
        for (int write = 0; write < 2 * MEGABYTES; write++) {
            HttpRequest put = HttpRequest.newBuilder(key)
                    .PUT(HttpRequest.BodyPublishers.ofString(write < MEGABYTES ? megabyte : "x"))
                    .build();
            assertThat(http.send(put, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(201);
        }
        CtlRun snapshot = ctl.succeed("snapshot", "create");
        assertThat(snapshot.out() + snapshot.err()).contains("retained for incremental backups");
        ctl.succeed("playground", "kill", "node1");
        ctl.succeed("playground", "start", "node1");
        assertThat(ctl.ctl("backup", "status", "--max-lag", "1ms").code()).isEqualTo(ExitCode.UNHEALTHY);

        assertThat(ctl.succeed("backup", "create", "--incremental").out()).contains("based on");

        // The node writes the records of its restart to the event log in the background, possibly after that backup.
        Await.that("every change is backed up", Duration.ofMinutes(1), () -> {
            ctl.succeed("backup", "create", "--incremental");
            CtlRun status = ctl.ctl("backup", "status", "--max-lag", "1ms");
            return status.code() == ExitCode.OK && status.out().contains("every change is backed up");
        });
        ctl.succeed("restore", "keys", "setting", "--to-time", beforeBadWrite.toString(), "--overwrite", "--yes");
        assertThat(ctl.succeed("kv", "get", "setting").out()).startsWith("good");
    }

    @Test
    void shouldLeaveNoGapBetweenChainsUnlessTheLogIsReleased() throws Exception {
        // A backup's age comes from its ID, and one minute is the shortest interval between full backups.
        Map<String, String> past = FakeClock.environment("-2m");
        start(past);
        succeedWith(past, "backup create --incremental");
        ctl.succeed("kv", "put", "a", "1");
        succeedWith(past, "backup create");
        ctl.succeed("kv", "put", "a", "2");
        succeedWith(past, "backup create --incremental");
        ctl.succeed("playground", "kill", "node1");
        ctl.succeed("playground", "start", "node1");
        ctl.succeed("kv", "put", "a", "3");

        assertThat(ctl.succeed("backup", "create", "--incremental", "--full-every", "1m")
                        .err())
                .contains("a full backup is due", "Saved the rest");
        assertThat(ctl.succeed("backup", "create", "--incremental").out()).contains("based on");
        assertThat(ctl.succeed("backup", "status").out())
                .containsOnlyOnce("restorable ")
                .doesNotContain("gap ");
        assertThat(ctl.succeed("backup", "drill", "--random-time", "--seed", "1", "--work-dir", home.toString())
                        .err())
                .contains("Testing a restore to");

        ctl.succeed("kv", "put", "a", "4");
        ctl.succeed("backup", "release", "main", "--yes");
        ctl.succeed("compact", "--yes");
        ctl.succeed("backup", "create", "--incremental");
        assertThat(ctl.succeed("backup", "status").out()).contains("the nodes had deleted the log");
        assertThat(ctl.succeed("timeline", "-o", "json").out())
                .containsOnlyOnce("no regular backup covers: the nodes had deleted the log")
                .doesNotContain("NO_CONTINUATION", "lacked the log");

        ctl.succeed("backup", "release", "main", "--yes");
        assertThat(ctl.succeed("backup", "release").out()).contains("keep no log");
    }

    private void succeedWith(Map<String, String> clock, String command) throws Exception {
        int status = ctl.start(clock, command.split(" ")).waitFor();
        assertThat(status).as(ctl.output()).isZero();
    }
}
