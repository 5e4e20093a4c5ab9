package io.raftkv.ctl.service.repository.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates a day of continuous backup, which adds an incremental archive every 10 seconds and merges small archives
 * into larger ones. A merge reads the log again, so the nodes must retain that part of their WAL.
 */
@Tag("slow")
final class MergePolicyTest {
    private static final int INTERVALS_PER_DAY = 8640;

    @Test
    void shouldKeepADaysChainShortAndWriteEachEntryAtMostThreeTimes() {
        Day day = simulateADay(1_000);

        assertThat(day.longestChain()).isLessThan(70);
        assertThat(day.writtenBytes()).isLessThanOrEqualTo(3L * INTERVALS_PER_DAY * 1_000);
    }

    @Test
    @Tag("release-processes")
    void shouldBoundTheLogThatNodesRetainForMergesUnderHeavyLoad() {
        long bytesPerInterval = 3 << 20;

        assertThat(simulateADay(bytesPerInterval).mostRetainedEntries() * bytesPerInterval)
                .isLessThan(MergePolicy.FINAL_BYTES);
    }

    private record Day(int longestChain, long writtenBytes, long mostRetainedEntries) {}

    /** Each interval adds one log entry. */
    private static Day simulateADay(long bytesPerInterval) {
        BackupChain chain = new BackupChain(List.of(entry(0, 0, 0, null)));
        int longest = 0;
        long written = 0;
        long retained = 0;
        for (long index = 1; index <= INTERVALS_PER_DAY; index++) {
            chain = chain.plus(entry(index - 1, index, bytesPerInterval, MergePolicy.FIRST_LEVEL));
            written += bytesPerInterval;
            longest = Math.max(longest, chain.archives().size());
            Optional<Merge> merge = MergePolicy.due(chain, 0, false);
            if (merge.isPresent()) {
                BackupChain base = merge.get().base();
                chain = base.plus(entry(
                        base.end().last().index(),
                        index,
                        bytesPerInterval,
                        merge.get().level()));
                written += chain.end().contentBytes();
            }
            retained = Math.max(retained, index - MergePolicy.earliestBaseIndex(chain, 0));
        }
        return new Day(longest, written, retained);
    }

    private static CatalogEntry entry(long after, long last, long bytesPerEntry, Integer level) {
        CatalogEntry entry = CatalogEntryFixtures.sized(after, last, (last - after) * bytesPerEntry);
        return level == null ? entry : entry.withMergeLevel(level);
    }
}
