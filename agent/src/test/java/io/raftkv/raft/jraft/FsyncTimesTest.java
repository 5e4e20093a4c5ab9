package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Remembers the newest entries and never answers for another one. */
final class FsyncTimesTest {
    private final FsyncTimes times = new FsyncTimes();

    @Test
    void shouldReportDurationOnlyForEntriesInTheFsync() {
        times.recordFsync(10, 3, 500);
        assertThat(times.get(9)).isEqualTo(FsyncTimes.UNKNOWN);
        assertThat(times.get(10)).isEqualTo(500);
        assertThat(times.get(12)).isEqualTo(500);
        assertThat(times.get(13)).isEqualTo(FsyncTimes.UNKNOWN);
    }

    @Test
    void shouldEvictOldEntries() {
        times.recordFsync(5, 1, 100);
        times.recordFsync(5 + FsyncTimes.ENTRIES_KEPT, 1, 200);
        assertThat(times.get(5)).isEqualTo(FsyncTimes.UNKNOWN);
        assertThat(times.get(5 + FsyncTimes.ENTRIES_KEPT)).isEqualTo(200);
    }
}
