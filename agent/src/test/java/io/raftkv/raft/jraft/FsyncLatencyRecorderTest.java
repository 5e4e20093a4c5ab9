package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the record of how long each recent log entry's fsync took. */
final class FsyncLatencyRecorderTest {
    private final FsyncLatencyRecorder times = new FsyncLatencyRecorder();

    @Test
    void shouldReportDurationOnlyForEntriesInTheFsync() {
        // One fsync of 500 ns covers three entries, starting at index 10.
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
