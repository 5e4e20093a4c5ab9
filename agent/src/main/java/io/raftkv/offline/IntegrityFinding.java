package io.raftkv.offline;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.raftkv.api.HealthProblem;

/**
 * A single finding of {@code offline check}.
 *
 * @param offset the byte offset, or {@code null} if the finding applies to the whole file
 */
@JsonPropertyOrder({"severity", "code", "file", "offset", "problem", "remedy"})
record IntegrityFinding(
        IntegritySeverity severity,
        String file,
        Long offset,
        @JsonIgnore HealthProblem what) {

    @JsonProperty("code")
    String code() {
        return what.code();
    }

    @JsonProperty("problem")
    String problem() {
        return what.message();
    }

    /** Returns the remedy, or an empty string if no action is needed. */
    @JsonProperty("remedy")
    String remedy() {
        return what.remedy() == null ? "" : what.remedy();
    }

    String text() {
        return severity + " " + file + (offset == null ? "" : " at byte " + offset) + ": " + problem()
                + (remedy().isEmpty() ? "" : System.lineSeparator() + "  remedy: " + remedy());
    }
}
