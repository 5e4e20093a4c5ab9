package io.raftkv.ctl.service.audit;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.service.audit.CommandAuditEntry.Phase;
import java.util.List;
import java.util.Locale;

/**
 * One line of a user's audit log. A command writes one entry before it makes any change and another when it finishes,
 * so a killed command has only the first.
 *
 * @param v the format version
 * @param time the entry's time, in ISO 8601 and UTC
 * @param id a unique ID shared by the command's two entries
 * @param pid the process ID
 * @param program the raftkvctl version
 * @param context the context name, absent if not yet known
 * @param cluster the ID and epoch of the cluster that responded
 * @param argv the command line, without secrets and values
 * @param operation the ID of the operation that the command started, resumed or aborted
 * @param exitCode the exit code, in the final entry only
 * @param durationMillis the duration, in the final entry only
 * @param changed {@code false} in the final entry of a successful command that changed nothing, and otherwise absent
 */
public record CommandAuditEntry(
        int v,
        String time,
        Phase phase,
        String id,
        OperatorIdentity operator,
        long pid,
        String program,
        String context,
        String cluster,
        List<String> argv,
        String operation,
        Integer exitCode,
        @JsonProperty("duration_ms") Long durationMillis,
        Boolean changed) {
    public static final int VERSION = 1;

    public CommandAuditEntry {
        argv = List.copyOf(argv);
    }

    public boolean changedNothing() {
        return Boolean.FALSE.equals(changed);
    }

    /** Distinguishes a command's start entry from its end entry. */
    public enum Phase {
        BEGUN,
        ENDED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
