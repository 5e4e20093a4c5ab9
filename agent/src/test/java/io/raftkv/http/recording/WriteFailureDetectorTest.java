package io.raftkv.http.recording;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WriteFailureDetectorTest {
    private boolean ready = true;
    private final WriteFailureDetector writes = new WriteFailureDetector(() -> ready);

    @Test
    void shouldReportFailuresUntilAWriteSucceeds() {
        failRepeatedly();
        assertThat(writes.problem()).isPresent();

        writes.record(201);
        assertThat(writes.problem()).isEmpty();
    }

    @Test
    void shouldClearFailuresAfterPeriodWithoutWrites() {
        failRepeatedly();
        for (int i = 0; i < WriteFailureDetector.QUIET_CHECKS_MAX; i++) {
            writes.check();
        }
        assertThat(writes.problem()).isEmpty();
    }

    @Test
    void shouldIgnoreRejectionsWhileDrained() {
        ready = false;
        failRepeatedly();
        assertThat(writes.problem()).isEmpty();
    }

    private void failRepeatedly() {
        for (int i = 0; i < WriteFailureDetector.FAILING_CHECKS_MIN; i++) {
            writes.record(503);
            writes.check();
        }
    }
}
