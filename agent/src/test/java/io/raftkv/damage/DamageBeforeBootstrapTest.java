package io.raftkv.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.AgentExitCode;
import io.raftkv.damage.StoppedNode.Shape;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The operator has moved {@code raft/} away, as the runbook's restores do, and something else is damaged: the node
 * bootstraps from all of its data, or refuses to start. It never silently loses data by falling back to an older
 * snapshot, and never bootstraps an empty cluster next to data that it cannot read.
 *
 * <p>Both fixtures have snapshots at indexes 61 and 121. The compacted log, which tests use by default, continues only
 * from the newer snapshot.
 */
class DamageBeforeBootstrapTest {
    private static TmpfsDirectory tmpfsDirectory;
    private static StoppedNode whole;
    private static StoppedNode compacted;
    private static int copies;

    private Path data;

    @BeforeAll
    static void createStoppedNodes() throws Exception {
        tmpfsDirectory = new TmpfsDirectory();
        whole = new StoppedNode(Shape.WHOLE_LOG, tmpfsDirectory.path().resolve("whole"));
        compacted = new StoppedNode(Shape.COMPACTED_LOG, tmpfsDirectory.path().resolve("compacted"));
    }

    @AfterAll
    static void deleteDirectory() throws IOException {
        tmpfsDirectory.close();
    }

    @BeforeEach
    void copyCompacted() throws IOException {
        copy(compacted);
    }

    private void copy(StoppedNode node) throws IOException {
        data = TreeCopy.of(node.data, tmpfsDirectory.path().resolve("copy-" + copies++));
        new LocalDisk().deleteTree(data.resolve("raft"));
    }

    @Test
    void shouldBootstrapFromOlderSnapshotWhenLogContinuesIt() throws Exception {
        copy(whole);
        flipBit("snapshots/snapshot-121/MANIFEST.json");
        DamagedRestartResult restart = bootstrap();
        assertThat(restart.refusal()).isEmpty();
        assertThat(restart.content()).isEqualTo(whole.contentAt(whole.lastIndex()));
    }

    @Test
    void shouldNotFallBackToOlderSnapshotWithoutContiguousLog() throws Exception {
        flipBit("snapshots/snapshot-121/MANIFEST.json");
        assertRefused("snapshot-121", "snapshot-61", "move snapshot-121 away");
        new LocalDisk().deleteTree(data.resolve("snapshots/snapshot-121"));
        assertThat(bootstrap().content())
                .as("after the operator removed the corrupt snapshot")
                .isEqualTo(compacted.contentAt(compacted.snapshots.get(0)));
    }

    @Test
    void shouldNotFallBackToOlderSnapshotOnCorruptSstFile() throws Exception {
        flipBit("snapshots/snapshot-121/000011.sst");
        removeLog();
        assertRefused("snapshot-121", "000011.sst", "snapshot-61");
    }

    /**
     * The node must fall back neither to its own older snapshot nor to an empty state, because neither was restored.
     */
    @Test
    void shouldRejectCorruptImportedSnapshot() throws Exception {
        removeLog();
        Path imported = data.resolve("snapshots/snapshot-121");
        // Recreating the files breaks their hard links to the older snapshot, as a copy from a backup would.
        for (Path file : files(imported)) {
            byte[] content = Files.readAllBytes(file);
            Files.delete(file);
            Files.write(file, content);
        }
        Files.write(imported.resolve("000011.sst"), new byte[10]);
        assertRefused("snapshot-121", "000011.sst");
    }

    /** The imported snapshot lost its manifest in transit, and the node still has its own older snapshots. */
    @Test
    void shouldRejectImportedSnapshotWithoutManifest() throws Exception {
        removeLog();
        Path imported = data.resolve("snapshots/snapshot-500");
        Files.createDirectory(imported);
        Files.write(imported.resolve("CURRENT"), new byte[16]);
        assertRefused("snapshot-500");
    }

    @Test
    void shouldRefuseSnapshotsThatWereCopiedOneLevelTooDeep() throws Exception {
        removeLog();
        Files.move(data.resolve("snapshots"), data.resolve("aside"));
        Files.createDirectory(data.resolve("snapshots"));
        Files.move(data.resolve("aside"), data.resolve("snapshots/snapshots"));
        assertRefused("snapshots/ is not empty", "snapshots: is not a snapshot-<index>/ directory");
    }

    @Test
    void shouldRejectForeignFileInSnapshotsDirectory() throws Exception {
        removeLog();
        new LocalDisk().deleteTree(data.resolve("snapshots"));
        Files.createDirectory(data.resolve("snapshots"));
        Files.write(data.resolve("snapshots/snapshot-12345.gob"), new byte[100]);
        assertRefused("snapshot-12345.gob: is not a snapshot-<index>/ directory");
    }

    /** The {@code published} file distinguishes a restored snapshot from the node's own snapshots. */
    @Test
    void shouldRefuseToGuessWhichSnapshotWasRestored() throws Exception {
        Damage.corrupt(data.resolve("published"), content -> Arrays.copyOf(content, content.length / 2));
        assertRefused("published is corrupt", "delete that file to use the newest one");
        Files.delete(data.resolve("published"));
        assertThat(bootstrap().content()).isEqualTo(compacted.contentAt(compacted.lastIndex()));
    }

    /** Start rule 7: by removing {@code raft/}, the operator has allowed the node to set an unusable WAL aside. */
    @Test
    void shouldQuarantineCorruptLogUnchanged() throws Exception {
        Path segment = data.resolve(compacted.lastSegment());
        Damage.corrupt(segment, content -> {
            content[200] ^= 1;
            return content;
        });
        byte[] damaged = Files.readAllBytes(segment);
        assertThat(bootstrap().content()).isEqualTo(compacted.contentAt(compacted.newestSnapshot()));
        try (Stream<Path> aside = Files.walk(data.resolve("set-aside"))) {
            assertThat(aside.filter(file -> file.endsWith(compacted.lastSegment())))
                    .singleElement()
                    .satisfies(kept -> assertThat(kept).hasBinaryContent(damaged));
        }
    }

    private void assertRefused(String... fragments) throws Exception {
        assertThat(bootstrap().refusal())
                .hasValueSatisfying(
                        message -> assertThat(message).contains(fragments).contains("Remedy: "));
        assertThat(data.resolve("raft")).doesNotExist();
        DamagedRestartResult.OfflineCheck checked = DamagedRestartResult.OfflineCheck.of(data);
        assertThat(checked.exitCode()).as(checked.text()).isEqualTo(AgentExitCode.DAMAGED.value());
        assertThat(checked.text()).contains(fragments[0]);
    }

    private DamagedRestartResult bootstrap() throws Exception {
        return DamagedRestartResult.of(data, "raft.bootstrap=true");
    }

    private void flipBit(String file) throws IOException {
        Damage.corrupt(data.resolve(file), content -> {
            content[120] ^= 0x10;
            return content;
        });
    }

    private void removeLog() throws IOException {
        for (Path file : files(data)) {
            if (file.toString().endsWith(".wal")) {
                Files.delete(file);
            }
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
