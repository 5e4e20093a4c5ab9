package io.raftkv.ctl.base.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Older agents report problems as text without a code. These messages are verbatim from version 1.1.0. */
final class LegacyMessageParserTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    SUPERSEDED | superseded: this node is in epoch 1 of cluster 7f3a, which continues in epoch 2 (according to node2). Remedy: run raftkvctl replace node1: it receives the data anew
                    REMOVED    | removed: node1 was removed from the cluster (according to node2). To let it in again: run raftkvctl replace node1
                    OLD_COPY   | node1 runs on an old copy of its data directory: node2 has seen it in a later state. So it may lack votes and entries that it confirmed. Remedy: run raftkvctl replace node1
                    REPLACED   | the member node1 has another data directory now, according to node2: this one, instance 5, was replaced. Remedy: run raftkvctl replace node1
                    SUSPENDED  | seen of cluster 7f3a: node3 in epoch 9, which had no leader when it was last seen; this node is in epoch 1 and serves no clients until that is clear. Remedy: start the other members of that epoch
                    DIVERGED   | node3 has different data from the majority at index 1000, so it stopped serving. Remedy: restart it
                    """)
    void shouldMapLegacyMessageToProblemCode(String code, String sentence) {
        HealthProblem problem = LegacyMessageParser.problem(sentence);

        assertThat(problem.code()).isEqualTo(code);
        assertThat(problem.message()).doesNotContain("Remedy", "To let it in");
        assertThat(sentence).startsWith(problem.message()).endsWith(problem.remedy());
    }

    @Test
    void shouldExtractHashesFromDivergenceMessage() {
        String one = "58db17fbc7ca05432ebab70cdf390c12";
        String other = "58db17fbc7ca05442ebab70cdf390c13";
        HealthProblem problem = LegacyMessageParser.problem("replicas differ at index 1000: node1=" + one + " node3="
                + other + ". Remedy: replace the member that differs (runbooks/replace.md)");

        assertThat(problem.code()).isEqualTo(HealthProblem.REPLICAS_DIFFER);
        assertThat(problem.details())
                .containsEntry("index", "1000")
                .containsEntry("hash.node1", one)
                .containsEntry("hash.node3", other)
                .hasSize(3);
    }

    @Test
    void shouldPassThroughUnknownMessage() {
        HealthProblem problem = LegacyMessageParser.problem("the moon is full");

        assertThat(problem.text()).isEqualTo("the moon is full");
        assertThat(problem.remedy()).isNull();
    }

    @Test
    void shouldReportThatAnAgentIsTooOldForTheRevisionHistory() {
        for (String name : List.of("revision", "pin_revision", "previous_values")) {
            AgentException error = LegacyMessageParser.translateError(
                    Endpoint.parse("http://127.0.0.1:8080"),
                    ErrorCode.BAD_REQUEST,
                    "unknown query parameter '" + name + "': use wait");

            assertThat(error.errorCode()).isEqualTo(ErrorCode.NOT_SUPPORTED);
            assertThat(error).hasMessageContaining("too old for the revision history");
        }
    }
}
