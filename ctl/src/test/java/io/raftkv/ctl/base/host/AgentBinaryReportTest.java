package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class AgentBinaryReportTest {
    private static final String WARNING = "[0.002s][warning][cds] Cannot handle shared archive file version 0xb.";
    private static final String ERROR = "[0,002s][error  ][cds] Not a valid shared archive file";

    /** The JVM prints these warnings when a host rolls back to version 1.1 after a Java upgrade. */
    @Test
    void shouldIgnoreJvmClassArchiveWarnings() {
        String formats = "{\"version\":\"1.1.0\",\"revision\":\"1\",\"formats\":{\"wal\":1},\"oldest\":{\"wal\":1}}";

        AgentBinaryReport report =
                AgentBinaryReport.parse("node1", List.of(WARNING, ERROR, formats, WARNING, "unknown key tls.plain"));

        assertThat(report.program().version()).isEqualTo("1.1.0");
        assertThat(report.problems()).containsExactly("unknown key tls.plain");
    }

    @Test
    void shouldReportJvmErrorWhenThereIsNoOtherOutput() {
        assertThatThrownBy(() -> AgentBinaryReport.parse("node1", List.of(ERROR)))
                .hasMessageContaining(ERROR);
    }
}
