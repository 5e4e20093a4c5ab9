package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class AgentBinaryReportTest {
    @Test
    void shouldSeparateTheFormatsFromTheConfigurationErrors() {
        String formats = "{\"version\":\"1.6.0\",\"revision\":\"1\",\"formats\":{},\"oldest\":{},\"on_request\":{}}";

        AgentBinaryReport report = AgentBinaryReport.parse("node1", List.of(formats, "unknown key tls.plain"));

        assertThat(report.program().version()).isEqualTo("1.6.0");
        assertThat(report.problems()).containsExactly("unknown key tls.plain");
    }

    @Test
    void shouldReportTheOutputOfABinaryThatDoesNotRun() {
        assertThatThrownBy(
                        () -> AgentBinaryReport.parse("node1", List.of("Error occurred during initialization of VM")))
                .hasMessageContaining("Error occurred during initialization of VM");
    }
}
