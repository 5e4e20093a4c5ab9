package io.raftkv.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.damage.DamageTrial.Ending;
import io.raftkv.damage.StoppedNode.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * As {@link DamagedFilesTest}, for a log that ends anywhere: all entries before that are there, or the node refuses.
 */
@Tag("slow")
@Tag("seeded")
class TruncatedLogsTest {
    private TmpfsDirectory tmpfsDirectory;

    @BeforeEach
    void enter() throws IOException {
        tmpfsDirectory = new TmpfsDirectory();
    }

    @AfterEach
    void leave() throws IOException {
        tmpfsDirectory.close();
    }

    @Test
    void shouldKeepPrefixOrRefuseToStartWhenSmallLogIsTruncated() throws Exception {
        StoppedNode node = stopped(Shape.SMALL_LOG);
        DamageTrial trial = new DamageTrial(node, tmpfsDirectory.path());
        int end = (int) node.endOf(node.lastSegment());
        int step = Campaign.scaled(23, 1);
        for (int length = 0; length < end + 100; length += step) {
            trial.of(Damage.cut(node, node.lastSegment(), length));
        }
        System.out.println("small log of " + end + " bytes cut off at every byte by " + step + ": " + trial.endings());
        assertThat(trial.endings().get(Ending.CLEAN_PREFIX)).isGreaterThan((end - 700) / step);
    }

    @Test
    void shouldKeepPrefixOrRefuseToStartWhenMultiSegmentLogIsTruncated() throws Exception {
        StoppedNode node = stopped(Shape.WHOLE_LOG);
        DamageTrial trial = new DamageTrial(node, tmpfsDirectory.path());
        List<Path> segments = node.segments();
        Campaign.of("larger log cut off", 40, 2_000).forEachSeed(seed -> {
            Random random = DamagedFilesTest.random(seed);
            Path segment = segments.get(random.nextInt(segments.size()));
            trial.of(Damage.cut(node, segment, random.nextInt((int) Files.size(node.data.resolve(segment)))));
        });
        System.out.println("larger log cut off: " + trial.endings());
    }

    private StoppedNode stopped(Shape shape) throws Exception {
        return new StoppedNode(shape, tmpfsDirectory.path().resolve(shape.name()));
    }
}
