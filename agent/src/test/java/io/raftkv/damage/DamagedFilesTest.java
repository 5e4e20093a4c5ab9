package io.raftkv.damage;

import io.raftkv.campaign.Campaign;
import io.raftkv.damage.StoppedNode.Shape;
import io.raftkv.snapshot.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Flips, zeroes or truncates bytes in a random file of a voter's data directory. The node must either start with the
 * same identity, vote, members and data, except for a torn tail, or refuse to start, name the file and change nothing.
 * {@code offline check} must predict the outcome.
 */
@Tag("slow")
@Tag("seeded")
class DamagedFilesTest {
    private static TmpfsDirectory tmpfsDirectory;
    private static final Map<Shape, StoppedNode> NODES = new EnumMap<>(Shape.class);

    @BeforeAll
    static void createStoppedNodes() throws Exception {
        tmpfsDirectory = new TmpfsDirectory();
        for (Shape shape : Shape.values()) {
            NODES.put(shape, new StoppedNode(shape, tmpfsDirectory.path().resolve(shape.name())));
        }
    }

    @AfterAll
    static void deleteDirectory() throws IOException {
        tmpfsDirectory.close();
    }

    @Test
    void shouldKeepDataOrRefuseToStartWhenBytesAreCorrupt() {
        Map<Shape, DamageTrial> trials = new EnumMap<>(Shape.class);
        NODES.forEach((shape, node) -> trials.put(shape, new DamageTrial(node, tmpfsDirectory.path())));
        Campaign.of("damaged bytes", 250, 20_000).forEachSeed(seed -> {
            Random random = random(seed);
            Shape shape = Shape.values()[random.nextInt(Shape.values().length)];
            trials.get(shape).of(randomDamage(NODES.get(shape), random));
        });
        trials.forEach((shape, trial) -> System.out.println("damaged bytes, " + shape + ": " + trial.outcomeCounts()));
    }

    /** Scrambles the seed, because {@link Random} returns similar first values for consecutive seeds. */
    static Random random(long seed) {
        return new Random(seed * 0x9E3779B97F4A7C15L);
    }

    private static Damage randomDamage(StoppedNode node, Random random) throws IOException {
        Path file = randomFile(node, random);
        int size = (int) Files.size(node.data.resolve(file));
        int at = randomOffset(node, file, size, random);
        int kind = random.nextInt(20);
        if (kind < 11) {
            return Damage.flip(node, file, at, 1 << random.nextInt(8));
        }
        if (kind < 14) {
            return Damage.flip(node, file, at, 1 + random.nextInt(255));
        }
        if (kind < 16) {
            return Damage.zeros(node, file, at, Math.min(size, at + 512));
        }
        if (kind < 18) {
            return Damage.zeros(node, file, at, Math.min(size, at + 4096));
        }
        return kind == 18 ? Damage.zeros(node, file, 0, size) : Damage.truncate(node, file, at);
    }

    /** Chooses an offset. In a segment, the offset is usually in the written part instead of the zero padding. */
    private static int randomOffset(StoppedNode node, Path file, int size, Random random) {
        boolean log = node.segments().contains(file);
        return random.nextInt(log && random.nextInt(8) > 0 ? (int) node.endOf(file) + 48 : size);
    }

    private static boolean isManifest(Path file) {
        return file.startsWith("snapshots") && file.endsWith(SnapshotManifest.FILE_NAME);
    }

    /** Chooses a file, favoring WAL segments and then the small metadata files on which startup depends. */
    private static Path randomFile(StoppedNode node, Random random) {
        List<Path> log = node.segments();
        List<Path> metadata = new ArrayList<>(List.of(Path.of("raft/identity"), Path.of("raft/term-and-vote")));
        List<Path> others = new ArrayList<>(node.files());
        others.stream().filter(DamagedFilesTest::isManifest).forEach(metadata::add);
        others.removeAll(log);
        others.removeAll(metadata);
        int roll = random.nextInt(10);
        List<Path> candidates = roll < 4 ? log : roll < 7 || others.isEmpty() ? metadata : others;
        return candidates.get(random.nextInt(candidates.size()));
    }
}
