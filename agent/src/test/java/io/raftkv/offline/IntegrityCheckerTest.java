package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.flipBit;
import static io.raftkv.offline.StoppedNodeFixture.segments;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.AgentExitCode;
import io.raftkv.offline.StoppedNodeFixture.CommandOutput;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that {@code raftkv-agent offline check} reports each kind of corruption. It exits with {@code DAMAGED} if the
 * node needs the corrupt data, and with {@code DEGRADED} if the node can start without it.
 *
 * <p>The node has several WAL segments, which are complete from index 1, and two snapshots, of which the older has 20
 * keys.
 */
class IntegrityCheckerTest {
    @TempDir
    static Path home;

    private static StoppedNodeFixture node;

    @TempDir
    Path temporary;

    @BeforeAll
    static void createStoppedNode() throws Exception {
        node = new StoppedNodeFixture(home.resolve("node1"));
    }

    interface Corruption {
        void apply(Path data) throws Exception;
    }

    /** @param expectedOutput fragments of the report, in any order */
    record Damage(String description, AgentExitCode exitCode, List<String> expectedOutput, Corruption corruption) {
        @Override
        public String toString() {
            return description;
        }
    }

    static Stream<Damage> damages() {
        return Stream.of(
                new Damage("nothing", AgentExitCode.OK, List.of("everything is intact"), data -> {}),
                new Damage(
                        "a bit of a record",
                        AgentExitCode.DAMAGED,
                        List.of("DAMAGE", ".wal at byte ", "remedy: "),
                        data -> flipBit(segments(data).get(0), 200)),
                new Damage(
                        "records of two segments",
                        AgentExitCode.DAMAGED,
                        List.of("0000000001-", "0000000002-", "at byte"),
                        data -> {
                            flipBit(segments(data).get(0), 200);
                            flipBit(segments(data).get(1), 200);
                        }),
                new Damage(
                        "the header of a segment",
                        AgentExitCode.DAMAGED,
                        List.of("0000000002-", "at byte 0", "not a RaftKV log segment"),
                        data -> flipBit(segments(data).get(1), 0)),
                new Damage(
                        "a segment is gone",
                        AgentExitCode.DAMAGED,
                        List.of("segment 2, the one before it, is missing"),
                        data -> Files.delete(segments(data).get(1))),
                new Damage(
                        "the last segment is gone",
                        AgentExitCode.DAMAGED,
                        List.of("is missing"),
                        data -> Files.delete(segments(data).get(segments(data).size() - 1))),
                new Damage(
                        "a segment was renamed",
                        AgentExitCode.DAMAGED,
                        List.of("its name was 0000000001-"),
                        data -> Files.move(segments(data).get(0), data.resolve("0000000001-0000000000000000002.wal"))),
                new Damage(
                        "a torn tail", AgentExitCode.OK, List.of("NOTE", "torn tail", "everything is intact"), data -> {
                            Path last = segments(data).get(segments(data).size() - 1);
                            flipBit(last, Files.size(last) - 8);
                        }),
                new Damage(
                        "the log is gone",
                        AgentExitCode.DAMAGED,
                        List.of("this member's log (*.wal) is missing"),
                        data -> {
                            for (Path segment : segments(data)) {
                                Files.delete(segment);
                            }
                        }),
                new Damage("the identity was edited", AgentExitCode.DAMAGED, List.of("raft: ", "checksum"), data -> {
                    Path identity = data.resolve("raft/identity");
                    Files.writeString(identity, Files.readString(identity).replace("node1:7000", "node9:7000"));
                }),
                new Damage(
                        "the vote is gone",
                        AgentExitCode.DAMAGED,
                        List.of("term and vote are missing"),
                        data -> Files.delete(data.resolve("raft/term-and-vote"))),
                new Damage(
                        "a table of the newest snapshot, which the older snapshot and the log can replace",
                        AgentExitCode.DEGRADED,
                        List.of("WARNING", ".sst is corrupt"),
                        data -> flipBit(node.newestTableOf(data, node.secondSnapshotIndex), 300)),
                new Damage(
                        "a table of the older snapshot",
                        AgentExitCode.DEGRADED,
                        List.of("WARNING", ".sst is corrupt"),
                        data -> flipBit(breakHardLink(node.newestTableOf(data, node.firstSnapshotIndex)), 300)),
                new Damage(
                        "a file of the older snapshot is gone",
                        AgentExitCode.DEGRADED,
                        List.of("WARNING", "CURRENT is missing"),
                        data -> Files.delete(
                                data.resolve("snapshots/snapshot-" + node.firstSnapshotIndex + "/CURRENT"))),
                new Damage(
                        "the manifest of the older snapshot",
                        AgentExitCode.DEGRADED,
                        List.of("WARNING", "manifest"),
                        data -> Files.writeString(manifest(data, node.firstSnapshotIndex), "{}")),
                new Damage(
                        "an edited manifest", AgentExitCode.DEGRADED, List.of("WARNING", "its checksum is"), data -> {
                            Path manifest = manifest(data, node.firstSnapshotIndex);
                            Files.writeString(
                                    manifest,
                                    Files.readString(manifest).replaceAll("\"key_count\" : 20", "\"key_count\" : 21"));
                        }),
                new Damage(
                        "a manifest with a wrong key count and no checksum",
                        AgentExitCode.DEGRADED,
                        List.of("WARNING", "differ between manifest and state"),
                        data -> {
                            Path manifest = manifest(data, node.firstSnapshotIndex);
                            Files.writeString(
                                    manifest,
                                    Files.readString(manifest)
                                            .replaceAll("\"key_count\" : 20", "\"key_count\" : 21")
                                            .replaceAll(",\\s+\"manifest_crc32c\" : \"[0-9a-f]+\"", ""));
                        }),
                new Damage(
                        "the marker file that lists the published snapshots",
                        AgentExitCode.DEGRADED,
                        List.of("WARNING", "published is corrupt"),
                        data -> flipBit(data.resolve("published"), 3)));
    }

    private static Path manifest(Path data, long index) {
        return data.resolve("snapshots/snapshot-" + index + "/MANIFEST.json");
    }

    /** Replaces the file with a copy, so that corrupting it does not affect another snapshot that shares it. */
    private static Path breakHardLink(Path file) throws Exception {
        Path copy = file.resolveSibling("copy");
        Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(copy, file, StandardCopyOption.REPLACE_EXISTING);
        return file;
    }

    @ParameterizedTest
    @MethodSource("damages")
    void shouldReportEveryKindOfDamage(Damage damage) throws Exception {
        Path copy = node.copyTo(temporary.resolve("data"));
        damage.corruption().apply(copy);

        CommandOutput result = StoppedNodeFixture.run("check", copy);

        assertThat(result.out()).contains(damage.expectedOutput());
        assertThat(result.exitCode())
                .as(result.out())
                .isEqualTo(damage.exitCode().value());
    }
}
