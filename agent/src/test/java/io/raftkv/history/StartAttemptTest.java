package io.raftkv.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A starting process creates a marker file, and {@code endAttempt} removes it. If the next process finds the marker, it
 * records that its predecessor died during startup.
 */
final class StartAttemptTest {
    @TempDir
    private Path cache;

    private HistoryRecorder startProcess() {
        HistoryRecorder recorder = new HistoryRecorder(cache.resolve("data"), Optional.of(cache));
        recorder.recordAttempt();
        return recorder;
    }

    @Test
    void shouldRecordOnceThatStartsDiedWithoutAMessage() throws IOException {
        startProcess().endAttempt();
        startProcess().endAttempt();
        assertThat(cache).as("after two successful starts").isEmptyDirectory();

        startProcess();
        startProcess();
        startProcess();

        try (HistoryFile file = HistoryFile.openForReading(cache)) {
            assertThat(file.events()).extracting(HistoryEvent::code).containsExactly(HistoryEvent.NOT_STARTED);
        }
    }
}
