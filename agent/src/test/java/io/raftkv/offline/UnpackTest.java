package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.campaign.Campaign;
import io.raftkv.disk.LocalDisk;
import io.raftkv.offline.StoppedNodeFixture.CommandOutput;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code raftkv-agent offline unpack} on a chain of five backups, {@code b-1} to {@code b-5}. A restore to any
 * index or time must yield exactly the state that the node had then.
 */
@Tag("seeded")
class UnpackTest {
    @TempDir
    static Path home;

    private static BackupChain chain;

    @TempDir
    Path temporary;

    @BeforeAll
    static void backUp() throws Exception {
        chain = new BackupChain(home, 20_250_109);
    }

    private Path target() {
        return temporary.resolve("restored");
    }

    private CommandOutput unpack(List<Path> archives, Object... options) {
        List<Object> arguments = new ArrayList<>(List.of("unpack", "-o", "json"));
        arguments.addAll(List.of(options));
        arguments.addAll(archives);
        arguments.add(target());
        return run(arguments.toArray());
    }

    private static JsonNode json(CommandOutput result) throws IOException {
        assertThat(result.exitCode()).as(result.err()).isZero();
        return Json.mapper().readTree(result.out());
    }

    /** Rebuilds the state from the unpacked directory, and compares its hash with the node's hash at this index. */
    private void assertRestoredState(long index, String clusterId) throws IOException {
        JsonNode hash = json(run("hash", "-o", "json", "--work-dir", temporary, target()));
        ArchivedStateSummary expected = chain.stateAt(index);
        assertThat(hash.path("index").asLong()).isEqualTo(index);
        assertThat(hash.path("key_count").asLong()).isEqualTo(expected.keyCount());
        assertThat(hash.path("state_hash").asText()).isEqualTo(expected.stateHash());
        assertThat(hash.path("cluster_id").asText()).isEqualTo(clusterId);
    }

    @Test
    void shouldRestoreExactStateAtAnyIndexOrTime() throws Exception {
        long entries = chain.lastIndex - chain.snapshotIndex;
        Campaign.of("points in time", 20, 1000).forEachSeed(seed -> {
            Random random = new Random(seed);
            long index = chain.snapshotIndex + random.nextInt((int) entries + 1);
            boolean byTime = random.nextBoolean();
            String clusterId = random.nextInt(3) == 0 ? new UUID(seed, index).toString() : null;
            List<Object> options = new ArrayList<>(
                    byTime
                            ? List.of("--to-time", Instant.ofEpochMilli(chain.stampAt(index)))
                            : List.of("--to-index", index));
            if (clusterId != null) {
                options.addAll(List.of("--new-cluster-id", clusterId));
            }
            JsonNode unpacked = json(unpack(chain.archives, options.toArray()));
            long expected = byTime ? chain.indexAt(chain.stampAt(index)) : index;
            assertThat(unpacked.path("index").asLong()).isEqualTo(expected);
            assertThat(unpacked.path("stamp_millis").asLong()).isEqualTo(chain.stampAt(expected));
            String former = unpacked.path("former_cluster_id").asText();
            assertRestoredState(expected, clusterId == null ? former : clusterId);
            new LocalDisk().deleteTree(target());
        });
    }

    /** A time between two archives must select the same restore point as the earlier archive's last index. */
    @Test
    void shouldFindSamePointByTimeAndIndexAtArchiveBoundaries() throws Exception {
        RestorePointSearch search = new RestorePointSearch(new LocalDisk(), Optional.empty());
        int boundariesChecked = 0;
        for (int count = 1; count < chain.archives.size(); count++) {
            long end = search.find(chain.archives.subList(0, count), RestoreTarget.LATEST, BackupProgressListener.NONE)
                    .last()
                    .index();
            if (chain.indexAt(chain.stampAt(end)) == end) {
                RestoreTarget time = new RestoreTarget.AtTime(Instant.ofEpochMilli(chain.stampAt(end)));
                assertThat(search.find(chain.archives, time, BackupProgressListener.NONE))
                        .isEqualTo(search.find(
                                chain.archives, new RestoreTarget.AtIndex(end), BackupProgressListener.NONE));
                boundariesChecked++;
            }
        }
        assertThat(boundariesChecked).isPositive();
    }

    @Test
    void shouldRestoreLatestStateAsPredictedByDryRun() throws Exception {
        JsonNode planned = json(unpack(chain.archives, "--dry-run"));
        assertThat(target()).doesNotExist();
        assertThat(planned.path("state_hash").asText())
                .isEqualTo(chain.stateAt(chain.lastIndex).stateHash());
        json(unpack(chain.archives));
        assertRestoredState(chain.lastIndex, planned.path("cluster_id").asText());
        assertThat(Files.getPosixFilePermissions(target()))
                .as("rwx for the owner only")
                .hasSize(3);
    }

    @Test
    void shouldRejectOutOfRangeTargetAndReportNearestPoint() throws Exception {
        assertOutOfRange("--to-index", chain.snapshotIndex - 1, chain.snapshotIndex);
        assertOutOfRange("--to-index", chain.lastIndex + 1, chain.lastIndex);
        assertOutOfRange(
                "--to-time", Instant.ofEpochMilli(chain.stampAt(chain.snapshotIndex) - 1), chain.snapshotIndex);
        assertOutOfRange("--to-time", Instant.ofEpochMilli(chain.stampAt(chain.lastIndex) + 1), chain.lastIndex);
    }

    private void assertOutOfRange(String option, Object value, long nearest) {
        CommandOutput result = unpack(chain.archives, option, value);
        assertThat(result.exitCode()).isEqualTo(AgentExitCode.NOT_FOUND.value());
        assertThat(result.err())
                .contains("index " + nearest + " (" + Instant.ofEpochMilli(chain.stampAt(nearest)) + ")")
                .contains("--to-index " + nearest);
        assertThat(target()).doesNotExist();
    }

    @Test
    void shouldRejectBrokenBackupChain() {
        List<Path> all = chain.archives;
        assertRefused(all.subList(1, 3), "continues b-1");
        assertRefused(List.of(all.get(0), all.get(2)), "it does not continue b-1.tar.gz");
        assertRefused(List.of(all.get(0), all.get(1), all.get(1)), "it does not continue b-2.tar.gz");
        assertRefused(List.of(all.get(0), all.get(0)), "it is a full backup");
    }

    private void assertRefused(List<Path> archives, String reason) {
        CommandOutput result = unpack(archives);
        assertThat(result.exitCode()).isEqualTo(AgentExitCode.DAMAGED.value());
        assertThat(result.err()).contains(reason);
        assertThat(target()).doesNotExist();
    }

    @Test
    void shouldAcceptOptionsAnywhereAndRequireBothArguments() throws Exception {
        Path first = chain.archives.get(0);
        json(run("unpack", first, "--to-index", chain.snapshotIndex, "-o", "json", target()));
        assertRestoredState(
                chain.snapshotIndex,
                json(run("hash", "-o", "json", target())).path("cluster_id").asText());
        CommandOutput alone = run("unpack", first);
        assertThat(alone.exitCode()).isEqualTo(AgentExitCode.USAGE.value());
        assertThat(alone.err()).contains("ARCHIVE... TARGET_DIR");
    }

    /** Startup verifies an imported snapshot in full, which can take hours and repeats what unpack has verified. */
    @Test
    void shouldMarkSnapshotAsLocalWhenUnpackingForStartup() throws Exception {
        Path copied = temporary.resolve("copied");
        Path first = chain.archives.get(0);
        json(run("unpack", "-o", "json", "--to-start-on", first, target()));
        json(run("unpack", "-o", "json", first, copied));

        assertThat(new SnapshotStore(new LocalDisk(), target()).candidates())
                .singleElement()
                .matches(found -> !found.broughtIn());
        assertThat(new SnapshotStore(new LocalDisk(), copied).candidates())
                .singleElement()
                .matches(SnapshotCandidate::broughtIn);
    }

    @Test
    void shouldAcceptOnlyEmptyTargetDirectory() throws Exception {
        Files.createDirectory(target());
        // A killed unpack has left its staging directory behind.
        Files.createDirectories(temporary.resolve("restored.part/restored/snapshots"));
        json(unpack(chain.archives.subList(0, 1)));
        CommandOutput again = unpack(chain.archives.subList(0, 1));
        assertThat(again.exitCode()).isEqualTo(AgentExitCode.REFUSED.value());
        assertThat(again.err()).contains("not empty");
        try (var left = Files.list(temporary)) {
            assertThat(left).containsExactly(target());
        }
    }
}
