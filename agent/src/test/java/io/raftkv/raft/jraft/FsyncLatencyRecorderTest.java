package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Remembers the newest entries and never answers for another one. */
final class FsyncLatencyRecorderTest {
    private final FsyncLatencyRecorder times = new FsyncLatencyRecorder();

    @Test
    void shouldReportDurationOnlyForEntriesInTheFsync() {
        times.recordFsync(10, 3, 500);
        assertThat(times.get(9)).isEqualTo(FsyncLatencyRecorder.UNKNOWN);
        assertThat(times.get(10)).isEqualTo(500);
        assertThat(times.get(12)).isEqualTo(500);
        assertThat(times.get(13)).isEqualTo(FsyncLatencyRecorder.UNKNOWN);
    }

    @Test
    void shouldEvictOldEntries() {
        times.recordFsync(5, 1, 100);
        times.recordFsync(5 + FsyncLatencyRecorder.ENTRIES_KEPT, 1, 200);
        assertThat(times.get(5)).isEqualTo(FsyncLatencyRecorder.UNKNOWN);
        assertThat(times.get(5 + FsyncLatencyRecorder.ENTRIES_KEPT)).isEqualTo(200);
    }
}
