package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.flipBit;
import static io.raftkv.offline.StoppedNodeFixture.run;
import static io.raftkv.offline.StoppedNodeFixture.segments;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.NodeIncarnation;
import io.raftkv.node.bootstrap.StartingNode;
import io.raftkv.offline.StoppedNodeFixture.CommandOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code raftkv-agent offline repair}, which copies the newest verifiable state from a corrupt data directory to
 * a new directory, and never modifies the original. The node has 45 keys, two snapshots and its whole WAL.
 */
@Tag("seeded")
class RepairTest {
    @TempDir
    static Path home;

    private static StoppedNodeFixture node;
    private static List<String> hashAt;

    @TempDir
    Path temporary;

    @BeforeAll
    static void createStoppedNode() throws Exception {
        node = new StoppedNodeFixture(home.resolve("node1"));
        hashAt = new ArrayList<>();
        Path complete = node.copyTo(home.resolve("from-entry-1"));
        new LocalDisk().deleteTree(complete.resolve("snapshots"));
        for (long index = 0; index <= node.lastIndex; index++) {
            hashAt.add(json(run("hash", "-o", "json", "--at-index", index, complete))
                    .path("state_hash")
                    .asText());
        }
    }

    @Test
    void shouldSalvageEverythingFromIntactDirectory() throws Exception {
        JsonNode saved = json(run("repair", "-o", "json", "--to", temporary.resolve("saved"), node.data));

        assertThat(saved.path("last_index").asLong()).isEqualTo(node.lastIndex);
        assertThat(saved.path("snapshot_index").asLong()).isEqualTo(node.secondSnapshotIndex);
        assertThat(saved.path("state_hash").asText()).isEqualTo(node.stateHash);
        assertThat(saved.path("not_saved")).isEmpty();
        assertThat(temporary.resolve("saved/raft")).doesNotExist();
    }

    @Test
    void shouldAllowBootstrapFromSalvagedData() throws Exception {
        Path damaged = node.copyTo(temporary.resolve("damaged"));
        flipBit(segments(damaged).get(0), 200);
        run("repair", "--to", temporary.resolve("saved"), damaged);

        try (NodeIncarnation nodeIncarnation = StoppedNodeFixture.node(temporary.resolve("saved"))
                .with("raft.bootstrap", "true")
                .startInTerm(StoppedNodeFixture.TERM + 1)) {
            assertThat(nodeIncarnation.content()).hasSize(45);
        }
    }

    @Test
    void shouldUseSnapshotWhenCoveredLogIsCorrupt() throws Exception {
        Path damaged = node.copyTo(temporary.resolve("damaged"));
        flipBit(segments(damaged).get(0), 200);

        JsonNode saved = json(run("repair", "-o", "json", "--to", temporary.resolve("saved"), damaged));

        assertThat(saved.path("state_hash").asText()).isEqualTo(node.stateHash);
        assertThat(saved.path("not_saved").get(0).path("file").asText()).contains("0000000001-");
    }

    @Test
    void shouldFallBackToIntactDataAndReportCorruptFiles() throws Exception {
        Path damaged = node.copyTo(temporary.resolve("damaged"));
        flipBit(node.newestTableOf(damaged, node.secondSnapshotIndex), 100);
        List<Path> segments = segments(damaged);
        flipBit(segments.get(segments.size() - 2), 3000);

        CommandOutput result = run("repair", "--to", temporary.resolve("saved"), damaged);

        assertThat(result.exitCode()).isZero();
        assertThat(result.out())
                .contains("Not salvaged", segments.get(segments.size() - 2).getFileName() + " at byte ");
        assertThat(result.err()).contains("A newer backup or another member may have more data");
    }

    @Test
    void shouldSalvageEntriesBeforeSegmentWithMissingHeader() throws Exception {
        Path damaged = node.copyTo(temporary.resolve("damaged"));
        new LocalDisk().deleteTree(damaged.resolve("snapshots"));
        Path third = segments(damaged).get(2);
        flipBit(third, 0);

        JsonNode saved = json(run("repair", "-o", "json", "--to", temporary.resolve("saved"), damaged));

        // A segment's name is its sequence number, followed by its first index.
        long firstOfThird = Long.parseLong(third.getFileName().toString().substring(11, 30));
        assertThat(saved.path("last_index").asLong()).isEqualTo(firstOfThird - 1);
    }

    @Test
    void shouldReportWithoutWritingInDryRun() throws Exception {
        Map<String, String> before = StoppedNodeFixture.fileDigests(node.data);

        CommandOutput result = run("repair", "--dry-run", "--to", temporary.resolve("saved"), node.data);

        assertThat(result.out()).contains("would copy", "index " + node.lastIndex);
        assertThat(temporary).isEmptyDirectory();
        assertThat(StoppedNodeFixture.fileDigests(node.data)).isEqualTo(before);
    }

    /** The node bootstraps twice from one snapshot without writing, so neither epoch's log has the snapshot's term. */
    @Test
    void shouldSalvageLogWhoseEpochChangedBeforeFirstEntry() throws Exception {
        Path twice = temporary.resolve("twice");
        Path snapshot = node.data.resolve("snapshots/snapshot-" + node.secondSnapshotIndex);
        Files.createDirectories(twice.resolve("snapshots"));
        StoppedNodeFixture.copy(snapshot, twice.resolve("snapshots"));
        StartingNode bootstrapNode = StoppedNodeFixture.node(twice).with("raft.bootstrap", "true");
        bootstrapNode.start().close();
        new LocalDisk().deleteTree(twice.resolve("raft"));
        try (NodeIncarnation nodeIncarnation = bootstrapNode.startInTerm(StoppedNodeFixture.TERM + 1)) {
            nodeIncarnation.write("after", 5);
        }
        long last = json(run("hash", "-o", "json", twice)).path("index").asLong();
        assertThat(last).isGreaterThan(node.secondSnapshotIndex);

        JsonNode saved = json(run("repair", "-o", "json", "--to", temporary.resolve("saved"), twice));
        assertThat(saved.path("last_index").asLong()).isEqualTo(last);
        assertThat(run("backup", "--whole-log", twice, temporary.resolve("backup.tar.gz"))
                        .exitCode())
                .isZero();
    }

    @Test
    void shouldRefuseATargetThatExists() throws Exception {
        Files.createDirectory(temporary.resolve("saved"));

        CommandOutput result = run("repair", "--to", temporary.resolve("saved"), node.data);

        assertThat(result.exitCode()).isEqualTo(AgentExitCode.REFUSED.value());
        assertThat(result.err()).contains("already exists");
        assertThat(temporary.resolve("saved")).isEmptyDirectory();
    }

    @Test
    void shouldReportWhenNothingCanBeSalvaged() throws Exception {
        Path damaged = node.copyTo(temporary.resolve("damaged"));
        new LocalDisk().deleteTree(damaged.resolve("snapshots"));
        flipBit(segments(damaged).get(0), 0);

        CommandOutput result = run("repair", "--to", temporary.resolve("saved"), damaged);

        assertThat(result.exitCode()).isEqualTo(AgentExitCode.DAMAGED.value());
        assertThat(result.err()).contains("nothing can be salvaged", "try: restore a backup");
        assertThat(temporary.resolve("saved")).doesNotExist();
    }

    /** After random bit flips, zeroed ranges, truncations and deletions, repair salvages a past state or nothing. */
    @Test
    void shouldSalvageValidPastStateUnderRandomDamage() {
        Campaign.of("repair of damaged directories", 30, 2_000).forEachSeed(seed -> {
            Random random = new Random(seed);
            Path damaged = node.copyTo(temporary.resolve("damaged" + seed));
            Path saved = temporary.resolve("saved" + seed);
            for (int i = random.nextInt(3); i >= 0; i--) {
                corruptRandomFile(damaged, random);
            }
            Map<String, String> before = StoppedNodeFixture.fileDigests(damaged);

            CommandOutput result = run("repair", "-o", "json", "--to", saved, damaged);

            assertThat(StoppedNodeFixture.fileDigests(damaged)).isEqualTo(before);
            assertThat(result.exitCode()).as(result.err()).isIn(0, AgentExitCode.DAMAGED.value());
            if (result.exitCode() == 0) {
                JsonNode report = json(result);
                assertThat(report.path("state_hash").asText())
                        .isEqualTo(hashAt.get((int) report.path("last_index").asLong()));
                assertThat(run("check", saved).exitCode()).isZero();
            } else {
                assertThat(saved).doesNotExist();
            }
            new LocalDisk().deleteTree(damaged);
            new LocalDisk().deleteTree(saved);
        });
    }

    private static void corruptRandomFile(Path data, Random random) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(data)) {
            files = all.filter(file -> file.toString().matches(".*(\\.wal|snapshot-\\d+/.*)"))
                    .filter(Files::isRegularFile)
                    .filter(file -> file.toFile().length() > 0)
                    .sorted()
                    .toList();
        }
        Path file = files.get(random.nextInt(files.size()));
        byte[] bytes = Files.readAllBytes(file);
        int at = random.nextInt(bytes.length);
        // Replaces the file, because a change in place would also affect the snapshots that share it by a hard link.
        Files.delete(file);
        switch (random.nextInt(4)) {
            case 0 -> bytes[at] ^= 1;
            case 1 -> java.util.Arrays.fill(bytes, at, Math.min(bytes.length, at + 512), (byte) 0);
            case 2 -> bytes = java.util.Arrays.copyOf(bytes, at);
            default -> {
                return;
            }
        }
        Files.write(file, bytes);
    }

    private static JsonNode json(CommandOutput result) throws IOException {
        assertThat(result.exitCode()).as(result.err()).isZero();
        return Json.mapper().readTree(result.out());
    }
}
