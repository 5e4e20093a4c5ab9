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
import io.raftkv.offline.StoppedNodeFixture.Ended;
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

/** Any entry and any time of a chain of five backups restores to exactly the state that the node had then. */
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

    private Ended unpack(List<Path> archives, Object... options) {
        List<Object> arguments = new ArrayList<>(List.of("unpack", "-o", "json"));
        arguments.addAll(List.of(options));
        arguments.addAll(archives);
        arguments.add(target());
        return run(arguments.toArray());
    }

    private static JsonNode json(Ended ended) throws IOException {
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        return Json.mapper().readTree(ended.out());
    }

    /** By reading every key of the state that is rebuilt from what was unpacked. */
    private void requireState(long index, String clusterId) throws IOException {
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
            requireState(expected, clusterId == null ? former : clusterId);
            new LocalDisk().deleteTree(target());
        });
    }

    /** Between the last entry of one archive and the first of the next: who resumes by index must find the same. */
    @Test
    void shouldFindSamePointByTimeAndIndexAtArchiveBoundaries() throws Exception {
        RestorePointSearch search = new RestorePointSearch(new LocalDisk(), Optional.empty());
        int met = 0;
        for (int count = 1; count < chain.archives.size(); count++) {
            long end = search.find(chain.archives.subList(0, count), RestoreTarget.LATEST, BackupProgressListener.NONE)
                    .last()
                    .index();
            if (chain.indexAt(chain.stampAt(end)) == end) {
                RestoreTarget time = new RestoreTarget.AtTime(Instant.ofEpochMilli(chain.stampAt(end)));
                assertThat(search.find(chain.archives, time, BackupProgressListener.NONE))
                        .isEqualTo(search.find(
                                chain.archives, new RestoreTarget.AtIndex(end), BackupProgressListener.NONE));
                met++;
            }
        }
        assertThat(met).isPositive();
    }

    @Test
    void shouldRestoreLatestStateAsPredictedByDryRun() throws Exception {
        JsonNode planned = json(unpack(chain.archives, "--dry-run"));
        assertThat(target()).doesNotExist();
        assertThat(planned.path("state_hash").asText())
                .isEqualTo(chain.stateAt(chain.lastIndex).stateHash());
        json(unpack(chain.archives));
        requireState(chain.lastIndex, planned.path("cluster_id").asText());
        assertThat(Files.getPosixFilePermissions(target())).hasSize(3);
    }

    @Test
    void shouldRejectOutOfRangeTargetAndReportNearestPoint() throws Exception {
        requireOutside("--to-index", chain.snapshotIndex - 1, chain.snapshotIndex);
        requireOutside("--to-index", chain.lastIndex + 1, chain.lastIndex);
        requireOutside("--to-time", Instant.ofEpochMilli(chain.stampAt(chain.snapshotIndex) - 1), chain.snapshotIndex);
        requireOutside("--to-time", Instant.ofEpochMilli(chain.stampAt(chain.lastIndex) + 1), chain.lastIndex);
    }

    private void requireOutside(String option, Object value, long nearest) {
        Ended ended = unpack(chain.archives, option, value);
        assertThat(ended.exitCode()).isEqualTo(AgentExitCode.NOT_FOUND.value());
        assertThat(ended.err())
                .contains("index " + nearest + " (" + Instant.ofEpochMilli(chain.stampAt(nearest)) + ")")
                .contains("--to-index " + nearest);
        assertThat(target()).doesNotExist();
    }

    @Test
    void shouldRejectBrokenBackupChain() {
        List<Path> all = chain.archives;
        requireRefused(all.subList(1, 3), "continues b-1");
        requireRefused(List.of(all.get(0), all.get(2)), "it does not continue b-1.tar.gz");
        requireRefused(List.of(all.get(0), all.get(1), all.get(1)), "it does not continue b-2.tar.gz");
        requireRefused(List.of(all.get(0), all.get(0)), "it is a full backup");
    }

    private void requireRefused(List<Path> archives, String reason) {
        Ended ended = unpack(archives);
        assertThat(ended.exitCode()).isEqualTo(AgentExitCode.DAMAGED.value());
        assertThat(ended.err()).contains(reason);
        assertThat(target()).doesNotExist();
    }

    @Test
    void shouldAcceptOptionsAnywhereAndRequireBothArguments() throws Exception {
        Path first = chain.archives.get(0);
        json(run("unpack", first, "--to-index", chain.snapshotIndex, "-o", "json", target()));
        requireState(
                chain.snapshotIndex,
                json(run("hash", "-o", "json", target())).path("cluster_id").asText());
        Ended alone = run("unpack", first);
        assertThat(alone.exitCode()).isEqualTo(AgentExitCode.USAGE.value());
        assertThat(alone.err()).contains("ARCHIVE... TARGET_DIR");
    }

    /** Hours for large data: what was verified on its way in is not read once more by the start. */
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
        // What a killed process left.
        Files.createDirectories(temporary.resolve("restored.part/restored/snapshots"));
        json(unpack(chain.archives.subList(0, 1)));
        Ended again = unpack(chain.archives.subList(0, 1));
        assertThat(again.exitCode()).isEqualTo(AgentExitCode.REFUSED.value());
        assertThat(again.err()).contains("not empty");
        try (var left = Files.list(temporary)) {
            assertThat(left).containsExactly(target());
        }
    }
}
