package io.raftkv.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.damage.DamageTrial.Outcome;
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
 * Like {@link DamagedFilesTest}, but truncates the log at arbitrary offsets. The node must recover all entries before
 * the truncation point, or refuse to start.
 */
@Tag("slow")
@Tag("seeded")
class TruncatedLogsTest {
    private TmpfsDirectory tmpfsDirectory;

    @BeforeEach
    void createDirectory() throws IOException {
        tmpfsDirectory = new TmpfsDirectory();
    }

    @AfterEach
    void deleteDirectory() throws IOException {
        tmpfsDirectory.close();
    }

    @Test
    void shouldKeepPrefixOrRefuseToStartWhenSmallLogIsTruncated() throws Exception {
        StoppedNode node = stoppedNode(Shape.SMALL_LOG);
        DamageTrial trial = new DamageTrial(node, tmpfsDirectory.path());
        int end = (int) node.endOf(node.lastSegment());
        int step = Campaign.scaled(23, 1);
        for (int length = 0; length < end + 100; length += step) {
            trial.of(Damage.truncate(node, node.lastSegment(), length));
        }
        System.out.println(
                "small log of " + end + " bytes truncated in steps of " + step + ": " + trial.outcomeCounts());
        // Nearly every truncation must be recovered, so a node that always refuses to start fails this test.
        assertThat(trial.outcomeCounts().get(Outcome.CLEAN_PREFIX)).isGreaterThan((end - 700) / step);
    }

    @Test
    void shouldKeepPrefixOrRefuseToStartWhenMultiSegmentLogIsTruncated() throws Exception {
        StoppedNode node = stoppedNode(Shape.WHOLE_LOG);
        DamageTrial trial = new DamageTrial(node, tmpfsDirectory.path());
        List<Path> segments = node.segments();
        Campaign.of("truncated multi-segment log", 40, 2_000).forEachSeed(seed -> {
            Random random = DamagedFilesTest.random(seed);
            Path segment = segments.get(random.nextInt(segments.size()));
            trial.of(Damage.truncate(node, segment, random.nextInt((int) Files.size(node.data.resolve(segment)))));
        });
        System.out.println("truncated multi-segment log: " + trial.outcomeCounts());
    }

    private StoppedNode stoppedNode(Shape shape) throws Exception {
        return new StoppedNode(shape, tmpfsDirectory.path().resolve(shape.name()));
    }
}
