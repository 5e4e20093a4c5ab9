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
 * Bytes of one file that are not what was written: flipped, zeroed, cut off, anywhere below the data directory of a
 * voter. The node starts with the same data and the same identity, vote and members, or with all entries before a torn
 * tail, or it refuses, names the file, and changes nothing. {@code offline check} agrees.
 */
@Tag("slow")
@Tag("seeded")
class DamagedFilesTest {
    private static TmpfsDirectory tmpfsDirectory;
    private static final Map<Shape, StoppedNode> NODES = new EnumMap<>(Shape.class);

    @BeforeAll
    static void stopNodes() throws Exception {
        tmpfsDirectory = new TmpfsDirectory();
        for (Shape shape : Shape.values()) {
            NODES.put(shape, new StoppedNode(shape, tmpfsDirectory.path().resolve(shape.name())));
        }
    }

    @AfterAll
    static void leave() throws IOException {
        tmpfsDirectory.close();
    }

    @Test
    void shouldKeepDataOrRefuseToStartWhenBytesAreCorrupt() {
        Map<Shape, DamageTrial> trials = new EnumMap<>(Shape.class);
        NODES.forEach((shape, node) -> trials.put(shape, new DamageTrial(node, tmpfsDirectory.path())));
        Campaign.of("damaged bytes", 250, 20_000).forEachSeed(seed -> {
            Random random = random(seed);
            Shape shape = Shape.values()[random.nextInt(Shape.values().length)];
            trials.get(shape).of(bytes(NODES.get(shape), random));
        });
        trials.forEach((shape, trial) -> System.out.println("damaged bytes, " + shape + ": " + trial.endings()));
    }

    /** Neighbouring seeds of {@link Random} begin alike; these do not. */
    static Random random(long seed) {
        return new Random(seed * 0x9E3779B97F4A7C15L);
    }

    private static Damage bytes(StoppedNode node, Random random) throws IOException {
        Path file = file(node, random);
        int size = (int) Files.size(node.data.resolve(file));
        int at = place(node, file, size, random);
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
        return kind == 18 ? Damage.zeros(node, file, 0, size) : Damage.cut(node, file, at);
    }

    /** Mostly where something was written: zeros fill a segment up. */
    private static int place(StoppedNode node, Path file, int size, Random random) {
        boolean log = node.segments().contains(file);
        return random.nextInt(log && random.nextInt(8) > 0 ? (int) node.endOf(file) + 48 : size);
    }

    private static boolean isManifest(Path file) {
        return file.startsWith("snapshots") && file.endsWith(SnapshotManifest.FILE_NAME);
    }

    /** The log most often, then what is small and decides much. */
    private static Path file(StoppedNode node, Random random) {
        List<Path> log = node.segments();
        List<Path> small = new ArrayList<>(List.of(Path.of("raft/identity"), Path.of("raft/term-and-vote")));
        List<Path> others = new ArrayList<>(node.files());
        others.stream().filter(DamagedFilesTest::isManifest).forEach(small::add);
        others.removeAll(log);
        others.removeAll(small);
        int share = random.nextInt(10);
        List<Path> among = share < 4 ? log : share < 7 || others.isEmpty() ? small : others;
        return among.get(random.nextInt(among.size()));
    }
}
