package io.raftkv.ctl.feature.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LoadGeneratorTest {
    /** On a busy host, a short measurement can be over before its threads first run. */
    @Test
    void shouldMeasureOneRequestOfEachClientThatStartsLate() {
        LoadResult result = new LoadGenerator(3, Duration.ZERO, () -> false).run(() -> {});

        assertThat(result.latencies().getTotalCount()).isEqualTo(3);
    }
}
