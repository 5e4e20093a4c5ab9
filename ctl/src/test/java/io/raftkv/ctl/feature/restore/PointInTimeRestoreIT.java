package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CheckpointingWriter;
import io.raftkv.ctl.testing.CheckpointingWriter.Mark;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up a cluster under load, and restores it to random indexes and times. Each result must match a {@link Mark},
 * the state that the writer recorded at that instant. The backups are a chain of five, then a gap in the log, and then
 * another full backup.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("seeded")
final class PointInTimeRestoreIT {
    @TempDir
    private Path home;

    private KillableCtl program;
    private String repository;
    private CheckpointingWriter writer;

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldRestoreExactlyTheStateOfAnyInstant() throws Exception {
        Campaign campaign = Campaign.of("restored instants", 2, 50);
        Random random = new Random(campaign.firstSeed());
        program = new KillableCtl(home, random);
        repository = home.resolve("repository").toString();
        program.succeed("playground", "start", "--nodes", "1");
        program.succeed("repo", "init", repository);
        String url = json("context", "show", "playground").findValue("http").asText();
        try (CheckpointingWriter started = new CheckpointingWriter(url, campaign.firstSeed())) {
            writer = started;
            writer.await(5);
            backUp(0);
            for (int i = 1; i <= 4; i++) {
                writer.await(15);
                backUp(i);
            }
            writer.await(15);
            program.succeed("backup", "create", "--repo", repository, "--context", "playground");
            writer.await(5);
        }
        List<JsonNode> backups = new ArrayList<>();
        json("backup", "list", "--repo", repository).path("backups").forEach(backups::add);
        JsonNode first = backups.get(5);
        JsonNode last = backups.get(0);
        List<Mark> covered = writer.marks().stream()
                .filter(mark ->
                        mark.state().index() >= first.path("last").path("index").asLong())
                .filter(mark -> mark.state().index()
                        < last.path("snapshot").path("index").asLong())
                .toList();
        // No archive covers the entries between the chain's end and the next full backup.
        long chainEnd = backups.get(1).path("last").path("index").asLong();
        List<Mark> inChain =
                covered.stream().filter(mark -> mark.state().index() < chainEnd).toList();
        assertThat(inChain).hasSizeGreaterThan(40);

        campaign.forEachSeed(seed -> assertRestores(inChain.get(new Random(seed).nextInt(inChain.size())), seed));

        assertUncoveredTargetsAreRefused(covered.get(covered.size() - 1), chainEnd);
        bringDeletedKeysBack(inChain.get(random.nextInt(inChain.size())));
        restoreCluster(inChain.get(random.nextInt(inChain.size())));
    }

    private void backUp(int number) throws IOException {
        JsonNode made = json("backup", "create", "--incremental", "--repo", repository, "--context", "playground");
        assertThat(made.path("entry").path("parent").asText().isEmpty()).isEqualTo(number == 0);
    }

    private void assertRestores(Mark mark, long seed) throws IOException {
        String directory = home.resolve("restored-" + seed).toString();
        boolean byTime = seed % 2 == 0;
        JsonNode restored = byTime
                ? restoreTo("--to-time", Instant.ofEpochMilli(mark.atMillis()).toString(), directory)
                : restoreTo("--to-index", String.valueOf(mark.state().index()), directory);
        JsonNode state = json("data", "hash", directory);

        String description = (byTime ? "at " + Instant.ofEpochMilli(mark.atMillis()) : "at index") + " " + mark.state();
        assertThat(restored.path("index").asLong())
                .as(description)
                .isEqualTo(mark.state().index());
        assertThat(state.path("state_hash").asText())
                .as(description)
                .isEqualTo(mark.state().stateHash());
        assertThat(state.path("key_count").asLong())
                .as(description)
                .isEqualTo(mark.state().keyCount());
    }

    private JsonNode restoreTo(String option, String value, String directory) throws IOException {
        return json("restore", "run", option, value, "--repo", repository, "--data-dir", directory, "--yes");
    }

    private void assertUncoveredTargetsAreRefused(Mark gap, long chainEnd) {
        for (String[] target : new String[][] {
            {"--to-index", String.valueOf(gap.state().index())},
            {"--to-time", Instant.ofEpochMilli(gap.atMillis()).toString()},
            {"--to-index", "999999999"},
            {"--to-time", "1h ago"},
        }) {
            CtlRun run = program.ctl(
                    "restore", "run", target[0], target[1], "--repo", repository, "--data-dir", home + "/no", "--yes");
            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.NOT_COVERED);
            assertThat(run.err()).contains("nearest earlier point: ", "nearest later point: ", "--to-index ");
            if (target[1].equals(String.valueOf(gap.state().index()))) {
                assertThat(run.err()).contains("nearest earlier point: index " + chainEnd + ", ");
            }
        }
        assertThat(home.resolve("no")).doesNotExist();
    }

    /** Restores the running cluster in place, and compares every key. */
    private void restoreCluster(Mark mark) throws IOException {
        String time = Instant.ofEpochMilli(mark.atMillis()).toString();
        CtlRun run = program.succeed(
                "restore", "run", "--to-time", time, "--repo", repository, "--context", "playground", "--yes");

        assertThat(run.out()).startsWith("restored to index " + mark.state().index());
        assertThat(contents()).isEqualTo(writer.contents(mark));
    }

    /** Restores the backup as a separate cluster, and copies its keys into the running cluster. */
    private void bringDeletedKeysBack(Mark mark) throws Exception {
        String time = Instant.ofEpochMilli(mark.atMillis()).toString();
        String past = home.resolve("then/data").toString();
        String keys = home.resolve("keys.ndjson").toString();
        String address = "127.0.0.1:" + FreePortFinder.choose(1).get(0);
        program.succeed(
                "restore",
                "run",
                "--to-time",
                time,
                "--repo",
                repository,
                "--new-cluster-id",
                "--data-dir",
                past,
                "--yes");
        Process agent = new ProcessBuilder(
                        Path.of("../agent/target/dist/bin/raftkv-agent").toString(),
                        "--set",
                        "storage.data_dir=" + past,
                        "--set",
                        "raft.enabled=false",
                        "--set",
                        "server.http_addr=" + address)
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("then.log").toFile())
                .start();
        try {
            Await.that(
                    "the past is served",
                    Duration.ofMinutes(2),
                    () -> program.ctl("kv", "export", keys, "--prefix", "key", "--endpoints", "http://" + address)
                                    .code()
                            == ExitCode.OK);
        } finally {
            agent.destroy();
            agent.waitFor();
        }
        for (String key : contents().keySet()) {
            program.succeed("kv", "delete", key, "--context", "playground");
        }

        program.succeed("kv", "import", keys, "--context", "playground");

        assertThat(contents()).isEqualTo(writer.contents(mark));
    }

    private Map<String, String> contents() {
        Map<String, String> values = new TreeMap<>();
        for (String key : program.succeed("kv", "list", "-o", "name", "--context", "playground")
                .outLines()) {
            values.put(
                    key,
                    program.succeed("kv", "get", key, "--context", "playground")
                            .out()
                            .strip());
        }
        return values;
    }

    private JsonNode json(String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("-o", "json"));
        return Json.mapper()
                .readTree(program.succeed(all.toArray(String[]::new)).out());
    }
}
