package io.raftkv.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JvmMetricsRegistrationTest {
    @Test
    void shouldRegisterSameSeriesAsLibraryDefaults() {
        PrometheusRegistry ours = new PrometheusRegistry();
        PrometheusRegistry libraryDefaults = new PrometheusRegistry();

        JvmMetricsRegistration.register(ours);
        JvmMetrics.builder().register(libraryDefaults);

        assertThat(names(ours))
                .contains("jvm_threads_current")
                .containsExactlyInAnyOrderElementsOf(names(libraryDefaults));
    }

    private static List<String> names(PrometheusRegistry registry) {
        return registry.scrape().stream()
                .map(family -> family.getMetadata().getName())
                .toList();
    }
}
