package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs continuous backup through failures of the nodes, the repository and its own process, and compares restored
 * moments with a model. The nodes compact their logs so often that only the retention for backups prevents a gap.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("weekly-processes")
@Tag("seeded")
final class ContinuousBackupFaultsIT {
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final int SEGMENT_BYTES = 256 << 10;
    private static final int SNAPSHOT_EVERY = 20;
    private static final int ROUNDS = Campaign.scaled(1, 3);
    private static final int MOMENTS = Campaign.scaled(2, 20);

    /** An upload's parent is one of this many most recent archives, whereas a merge's parent is older. */
    private static final int RECENT_ARCHIVES = 10;

    @TempDir
    private Path home;

    private Path repository;
    private Random random;
    private FollowedPlayground cluster;
    private FollowProcess follower; // This is the "backup follow" process, not a Raft follower.
    private ModelWriter writer;

    @Test
    void shouldRestoreAnyMomentExactlyAfterFailures() {
        Campaign.of("continuous backups with failures", 1, 1).forEachSeed(seed -> {
            Path directory = Files.createDirectory(home.resolve("seed" + seed));
            repository = directory.resolve("repository");
            random = new Random(seed);
            try (FollowedPlayground started = new FollowedPlayground(
                    directory,
                    "RAFTKV_WAL__SEGMENT_SIZE=" + SEGMENT_BYTES,
                    "RAFTKV_WAL__COMPACTION_MARGIN=1",
                    "RAFTKV_STORAGE__SNAPSHOT_EVERY=" + SNAPSHOT_EVERY,
                    "RAFTKV_STORAGE__SNAPSHOT_MIN_INTERVAL=1s",
                    "RAFTKV_STORAGE__SNAPSHOTS_KEEP=1")) {
                cluster = started;
                runScenario();
            }
        });
    }

    private void runScenario() throws Exception {
        cluster.run("repo", "init", repository.toString(), "--name", "main");
        follower = cluster.follow("main", INTERVAL);
        follower.awaitStored(1);

        List<Instant> moments = writeThroughFailures();
        assertThat(ranges()).as("a window without gaps").hasSize(1);
        assertThat(follower.output()).containsOnlyOnce("Creating a full backup");

        Map<String, String> latest = restoreClusterAndWrite(pick(moments));
        assertThat(follower.terminate()).as(follower.output()).isZero();
        assertThat(repository.resolve("locks")).isDirectoryNotContaining("glob:**.json");
        assertThat(ranges()).hasSize(2);
        cluster.run("repo", "check", "--read-data");

        assertThat(cluster.restore("main", "--latest").contents()).isEqualTo(latest);
        for (int count = 0; count < MOMENTS; count++) {
            Instant moment = pick(moments);
            assertThat(cluster.restore("main", "--to-time=" + moment).contents())
                    .as("the state at %s", moment)
                    .isEqualTo(writer.stateAt(moment));
        }
    }

    /** Returns the moments that must be restorable. */
    private List<Instant> writeThroughFailures() throws Exception {
        try (ModelWriter started = new ModelWriter(cluster.connect(), random.nextLong())) {
            writer = started;
            for (int round = 0; round < ROUNDS; round++) {
                killFollowerDuringMerge();
                killLeader();
                pauseSourceNode();
                killFollower();
            }
            restartNodesDuringRepositoryOutage();
            String firstSmallArchive = follower.storedIds().get(1) + ".tar.gz";
            follower.await("merged archives are deleted", () -> Files.notExists(repository.resolve(firstSmallArchive)));
            List<Instant> moments = writer.moments();
            awaitCaughtUp();
            return moments;
        }
    }

    private void killFollowerDuringMerge() throws Exception {
        for (boolean interrupted = false; !interrupted; ) {
            Set<Path> earlier = mergeMarkers();
            Await.closely(
                    () -> "a merge starts: " + follower.output(),
                    KillableCtl.STEP_MAX,
                    () -> !earlier.containsAll(mergeMarkers()));
            follower.kill();
            interrupted = !earlier.containsAll(mergeMarkers());
            follower.start();
            awaitCaughtUp();
        }
    }

    private Set<Path> mergeMarkers() throws IOException {
        Set<Path> merges = new HashSet<>();
        try (DirectoryStream<Path> markers = Files.newDirectoryStream(repository.resolve("incoming"), "b-*.json")) {
            for (Path marker : markers) {
                if (isMerge(marker)) {
                    merges.add(marker);
                }
            }
        }
        return merges;
    }

    private boolean isMerge(Path marker) throws IOException {
        List<String> stored = follower.storedIds();
        try {
            String parent = Json.mapper()
                    .readTree(Files.readString(marker))
                    .path("parent")
                    .asText();
            return stored.subList(0, Math.max(0, stored.size() - RECENT_ARCHIVES))
                    .contains(parent);
        } catch (NoSuchFileException finished) {
            return false;
        }
    }

    private void killFollower() throws Exception {
        writer.awaitWrites(random.nextInt(SNAPSHOT_EVERY));
        follower.kill();
        compactLogs();
        follower.start();
        awaitCaughtUp();
    }

    private void killLeader() throws Exception {
        String leader = cluster.leader();
        cluster.run("playground", "kill", leader);
        awaitCaughtUp();
        cluster.run("playground", "start", leader);
    }

    /** Pauses the node that supplied the last archive, so that the next request hangs. */
    private void pauseSourceNode() throws Exception {
        String creator = Repository.open(DirectoryStorage.of(repository))
                .catalog()
                .latest()
                .orElseThrow()
                .createdBy();
        String node = creator.substring(0, creator.indexOf(' '));
        cluster.run("playground", "pause", node);
        int stored = follower.storedIds().size();
        follower.await(
                "uploads continue without " + node, () -> follower.storedIds().size() > stored + 2);
        cluster.run("playground", "resume", node);
        awaitCaughtUp();
    }

    private void restartNodesDuringRepositoryOutage() throws Exception {
        Path unmounted = repository.resolveSibling("unmounted");
        // A file replaces the directory, so that an upload in progress cannot create the directory again.
        follower.signal("STOP");
        Files.move(repository, unmounted);
        Files.createFile(repository);
        follower.signal("CONT");
        compactLogs();
        cluster.run("node", "restart", "--all", "--yes");
        Files.delete(repository);
        Files.move(unmounted, repository);
        awaitCaughtUp();
    }

    /** Makes every node delete its current WAL segment, unless the segment is retained. */
    private void compactLogs() throws InterruptedException {
        writer.growLog(2 * SEGMENT_BYTES);
        try (AgentClient client = cluster.connect()) {
            for (String url : cluster.urls().values()) {
                Await.that(
                        "a snapshot on " + url,
                        KillableCtl.STEP_MAX,
                        () -> client.at(url).snapshot() != null);
            }
        }
    }

    /** Returns the expected state, once an incremental backup of the new epoch contains it. */
    private Map<String, String> restoreClusterAndWrite(Instant moment) throws Exception {
        cluster.run("restore", "run", "--to-time=" + moment, "--yes");
        follower.await("a new chain starts", () -> ranges().size() == 2);
        cluster.run("kv", "put", "restored", "yes");
        follower.await(
                "the write is stored", () -> recovery().required("lag_millis").asLong() == 0);
        Map<String, String> expected = writer.stateAt(moment);
        expected.put("restored", "yes");
        return expected;
    }

    private void awaitCaughtUp() throws InterruptedException {
        writer.awaitWrites(2);
        follower.awaitStored(cluster.committedIndex());
    }

    private JsonNode recovery() throws IOException {
        return cluster.json("backup", "status").required("recovery");
    }

    private JsonNode ranges() throws IOException {
        return recovery().requiredAt("/windows/0/ranges");
    }

    private Instant pick(List<Instant> moments) {
        return moments.get(random.nextInt(moments.size()));
    }
}
