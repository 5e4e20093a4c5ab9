package io.raftkv.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.damage.DamageTrial.Outcome;
import io.raftkv.damage.StoppedNode.Shape;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Deletes, swaps, duplicates and renames whole files in a voter's data directory, or adds another cluster's files. */
@Tag("slow")
class DamagedDirectoryTest {
    private static final String OLDER = "snapshots/snapshot-61";
    private static final String NEWER = "snapshots/snapshot-121";

    private static TmpfsDirectory tmpfsDirectory;
    private static final Map<Shape, StoppedNode> NODES = new EnumMap<>(Shape.class);
    /** A node from another cluster that has the same directory layout. */
    private static StoppedNode foreign;

    @BeforeAll
    static void createStoppedNodes() throws Exception {
        tmpfsDirectory = new TmpfsDirectory();
        for (Shape shape : List.of(Shape.WHOLE_LOG, Shape.COMPACTED_LOG)) {
            NODES.put(shape, new StoppedNode(shape, tmpfsDirectory.path().resolve(shape.name())));
        }
        foreign = new StoppedNode(Shape.WHOLE_LOG, tmpfsDirectory.path().resolve("foreign"));
    }

    @AfterAll
    static void deleteDirectory() throws IOException {
        tmpfsDirectory.close();
    }

    /**
     * One kind of damage and its expected outcomes.
     *
     * @param withWholeLog the expected outcome if the log is complete
     * @param compacted the expected outcome if the log starts shortly before the newer snapshot
     * @param names the strings of which a startup refusal must contain at least one
     */
    record Case(
            String description, Outcome withWholeLog, Outcome compacted, String[] names, Damage.Corruption corruption) {
        @Override
        public String toString() {
            return description;
        }
    }

    private static Case of(String description, Outcome outcome, Damage.Corruption corruption, String... names) {
        return new Case(description, outcome, outcome, names, corruption);
    }

    private static Case refusedIfCompacted(String description, Damage.Corruption corruption, String... names) {
        return new Case(description, Outcome.SAME_DATA, Outcome.REFUSED, names, corruption);
    }

    static Stream<Case> segments() {
        return Stream.of(
                // The snapshots cover the entries of the first segment.
                refusedIfCompacted("the first segment deleted", data -> Files.delete(segment(data, 0)), ".wal"),
                new Case(
                        "the first two segments deleted",
                        Outcome.SAME_DATA,
                        Outcome.REFUSED,
                        new String[] {".wal"},
                        data -> {
                            Files.delete(segment(data, 0));
                            Files.delete(segment(data, 0));
                        }),
                of("a segment in the middle deleted", Outcome.REFUSED, data -> Files.delete(segment(data, 1)), ".wal"),
                of("the last segment deleted", Outcome.REFUSED, data -> Files.delete(lastSegment(data)), ".wal"),
                of(
                        "all segments deleted",
                        Outcome.REFUSED,
                        data -> {
                            for (Path segment : segmentsOf(data)) {
                                Files.delete(segment);
                            }
                        },
                        "*.wal"),
                of("two segments swapped", Outcome.REFUSED, data -> swap(segment(data, 0), segment(data, 1)), ".wal"),
                of(
                        "the last two segments swapped",
                        Outcome.REFUSED,
                        data -> {
                            List<Path> all = segmentsOf(data);
                            swap(all.get(all.size() - 2), all.get(all.size() - 1));
                        },
                        ".wal"),
                of(
                        "a segment under a second name",
                        Outcome.REFUSED,
                        data -> Files.copy(segment(data, 1), data.resolve("0000000099-0000000000000000170.wal")),
                        "0000000099-"),
                of(
                        "a copy of a segment with an invalid name",
                        Outcome.REFUSED,
                        data -> Files.copy(segment(data, 1), data.resolve("copy of.wal")),
                        "copy of.wal"),
                of(
                        "a segment renamed",
                        Outcome.REFUSED,
                        data -> Files.move(segment(data, 1), data.resolve("0000000002-0000000000000000999.wal")),
                        "0000000002-0000000000000000999.wal"),
                of(
                        "a segment of another cluster",
                        Outcome.REFUSED,
                        data -> Files.copy(
                                foreign.data.resolve(foreign.segments().get(1)),
                                segment(data, 1),
                                StandardCopyOption.REPLACE_EXISTING),
                        ".wal"),
                of(
                        "the log of another cluster",
                        Outcome.REFUSED,
                        data -> {
                            for (Path segment : segmentsOf(data)) {
                                Files.delete(segment);
                            }
                            for (Path segment : foreign.segments()) {
                                Files.copy(foreign.data.resolve(segment), data.resolve(segment));
                            }
                        },
                        ".wal",
                        "belongs to cluster"),
                of(
                        "a segment of zeros",
                        Outcome.REFUSED,
                        data -> Damage.corrupt(segment(data, 1), bytes -> {
                            Arrays.fill(bytes, (byte) 0);
                            return bytes;
                        }),
                        ".wal"),
                of(
                        "an empty segment",
                        Outcome.REFUSED,
                        data -> Damage.corrupt(segment(data, 1), bytes -> new byte[0]),
                        ".wal"),
                of(
                        "a spare segment left by a crash",
                        Outcome.SAME_DATA,
                        data -> Files.write(data.resolve("0000000099-0000000000000000170.wal.spare"), new byte[5000])));
    }

    static Stream<Case> snapshots() {
        return Stream.of(
                refusedIfCompacted(
                        "the newer manifest damaged",
                        data -> flipBit(data, NEWER + "/MANIFEST.json", 120),
                        "snapshot-121"),
                refusedIfCompacted(
                        "the newer manifest deleted",
                        data -> Files.delete(data.resolve(NEWER + "/MANIFEST.json")),
                        "snapshot-121"),
                refusedIfCompacted(
                        "the newer manifest zeroed",
                        data -> Damage.corrupt(data.resolve(NEWER + "/MANIFEST.json"), bytes -> new byte[bytes.length]),
                        "snapshot-121"),
                refusedIfCompacted(
                        "the newer snapshot's CURRENT deleted",
                        data -> Files.delete(data.resolve(NEWER + "/CURRENT")),
                        "snapshot-121"),
                of(
                        "the OPTIONS file shared by both snapshots damaged",
                        Outcome.REFUSED,
                        data -> flipBit(data, NEWER + "/OPTIONS-000007", 100),
                        "snapshot-121"),
                refusedIfCompacted(
                        "the newer snapshot's MANIFEST-000005 damaged",
                        data -> flipBit(data, NEWER + "/MANIFEST-000005", 100),
                        "snapshot-121"),
                refusedIfCompacted(
                        "an SST file of the newer snapshot deleted",
                        data -> Files.delete(data.resolve(NEWER + "/000011.sst")),
                        "snapshot-121"),
                refusedIfCompacted(
                        "an SST file of only the newer snapshot damaged",
                        data -> flipBit(data, NEWER + "/000011.sst", 700),
                        "snapshot-121"),
                of(
                        "an SST file shared by both snapshots damaged",
                        Outcome.REFUSED,
                        data -> flipBit(data, NEWER + "/000008.sst", 300),
                        "snapshot-121"),
                of(
                        "the older manifest damaged",
                        Outcome.SAME_DATA,
                        data -> flipBit(data, OLDER + "/MANIFEST.json", 120)),
                of(
                        "the older snapshot deleted",
                        Outcome.SAME_DATA,
                        data -> new LocalDisk().deleteTree(data.resolve(OLDER))),
                refusedIfCompacted(
                        "the newer snapshot deleted", data -> new LocalDisk().deleteTree(data.resolve(NEWER)), ".wal"),
                of(
                        "both manifests damaged",
                        Outcome.REFUSED,
                        data -> {
                            flipBit(data, OLDER + "/MANIFEST.json", 120);
                            flipBit(data, NEWER + "/MANIFEST.json", 120);
                        },
                        "snapshot-121"),
                refusedIfCompacted(
                        "the newer snapshot under the name of another index",
                        data -> Files.move(data.resolve(NEWER), data.resolve("snapshots/snapshot-12")),
                        "snapshot-12"),
                of(
                        "the snapshots' names swapped",
                        Outcome.REFUSED,
                        data -> {
                            Files.move(data.resolve(NEWER), data.resolve("snapshots/aside"));
                            Files.move(data.resolve(OLDER), data.resolve(NEWER));
                            Files.move(data.resolve("snapshots/aside"), data.resolve(OLDER));
                        },
                        "snapshot-121"),
                of("an additional file in a snapshot", Outcome.SAME_DATA, data -> {
                    Files.write(data.resolve(NEWER + "/000099.sst"), new byte[100]);
                    Files.write(data.resolve(NEWER + "/000099.log"), new byte[100]);
                }),
                of(
                        "an additional snapshot that is empty",
                        Outcome.SAME_DATA,
                        data -> Files.createDirectory(data.resolve("snapshots/snapshot-130"))),
                of("a snapshot of another cluster", Outcome.SAME_DATA, data -> {
                    new LocalDisk().deleteTree(data.resolve(OLDER));
                    TreeCopy.of(foreign.data.resolve(NEWER), data.resolve("snapshots/snapshot-121-foreign"));
                }),
                of("the 'published' file deleted", Outcome.SAME_DATA, data -> Files.delete(data.resolve("published"))),
                of(
                        "the 'published' file truncated by a line",
                        Outcome.SAME_DATA,
                        data -> Damage.corrupt(data.resolve("published"), bytes -> Arrays.copyOf(bytes, 78))));
    }

    static Stream<Case> raft() {
        return Stream.of(
                of(
                        "raft/identity deleted",
                        Outcome.REFUSED,
                        data -> Files.delete(data.resolve("raft/identity")),
                        "identity"),
                of(
                        "raft/term-and-vote deleted",
                        Outcome.REFUSED,
                        data -> Files.delete(data.resolve("raft/term-and-vote")),
                        "term and vote"),
                of(
                        "raft/ empty",
                        Outcome.REFUSED,
                        data -> {
                            new LocalDisk().deleteTree(data.resolve("raft"));
                            Files.createDirectory(data.resolve("raft"));
                        },
                        "identity"),
                of(
                        "raft/identity zeroed",
                        Outcome.REFUSED,
                        data -> Damage.corrupt(data.resolve("raft/identity"), bytes -> new byte[bytes.length]),
                        "identity"),
                of(
                        "raft/identity empty",
                        Outcome.REFUSED,
                        data -> Damage.corrupt(data.resolve("raft/identity"), bytes -> new byte[0]),
                        "identity"),
                of(
                        "raft/term-and-vote of another node",
                        Outcome.SAME_DATA,
                        data -> Files.copy(
                                foreign.data.resolve("raft/term-and-vote"),
                                data.resolve("raft/term-and-vote"),
                                StandardCopyOption.REPLACE_EXISTING)),
                of(
                        "raft/ of another cluster",
                        Outcome.REFUSED,
                        data -> {
                            new LocalDisk().deleteTree(data.resolve("raft"));
                            TreeCopy.of(foreign.data.resolve("raft"), data.resolve("raft"));
                        },
                        ".wal"),
                of("the engine's snapshot metadata damaged", Outcome.SAME_DATA, data -> {
                    Files.createDirectories(data.resolve("raft/snapshot/snapshot_500"));
                    Files.write(data.resolve("raft/snapshot/snapshot_500/__raft_snapshot_meta"), new byte[20]);
                }),
                of("a leftover state directory", Outcome.SAME_DATA, data -> {
                    Files.createDirectories(data.resolve("state/generation-1"));
                    Files.write(data.resolve("state/generation-1/CURRENT"), new byte[20]);
                }));
    }

    @ParameterizedTest
    @MethodSource({"segments", "snapshots", "raft"})
    void shouldKeepDataOrRefuseToStart(Case damaged) throws Exception {
        for (Map.Entry<Shape, StoppedNode> node : NODES.entrySet()) {
            Outcome expected = node.getKey() == Shape.WHOLE_LOG ? damaged.withWholeLog() : damaged.compacted();
            String description = damaged.description() + ", " + node.getKey();
            assertThat(new DamageTrial(node.getValue(), tmpfsDirectory.path())
                            .of(Damage.of(description, damaged.corruption(), damaged.names())))
                    .as(description)
                    .isEqualTo(expected);
        }
    }

    private static List<Path> segmentsOf(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.filter(file -> file.toString().endsWith(".wal"))
                    .sorted()
                    .toList();
        }
    }

    private static Path segment(Path data, int number) throws IOException {
        return segmentsOf(data).get(number);
    }

    private static Path lastSegment(Path data) throws IOException {
        List<Path> all = segmentsOf(data);
        return all.get(all.size() - 1);
    }

    private static void swap(Path one, Path other) throws IOException {
        Path aside = one.resolveSibling("aside");
        Files.move(one, aside);
        Files.move(other, one);
        Files.move(aside, other);
    }

    private static void flipBit(Path data, String file, int at) throws IOException {
        Damage.corrupt(data.resolve(file), bytes -> {
            bytes[at] ^= 0x10;
            return bytes;
        });
    }
}
