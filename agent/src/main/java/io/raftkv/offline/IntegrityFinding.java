package io.raftkv.offline;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.raftkv.api.HealthProblem;

/**
 * One thing that {@code offline check} found.
 *
 * @param offset byte in the file, {@code null} where the file as a whole is meant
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

    /** Empty where nothing needs to be done. */
    @JsonProperty("remedy")
    String remedy() {
        return what.remedy() == null ? "" : what.remedy();
    }

    String text() {
        return severity + " " + file + (offset == null ? "" : " at byte " + offset) + ": " + problem()
                + (remedy().isEmpty() ? "" : System.lineSeparator() + "  remedy: " + remedy());
    }
}
