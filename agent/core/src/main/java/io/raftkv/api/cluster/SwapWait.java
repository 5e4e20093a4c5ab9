package io.raftkv.api.cluster;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.List;

/**
 * The reason that the leader has not swapped a failed voter with a spare.
 *
 * @param reason {@code null} if a later version has added the reason
 * @param remainingMs the rest of the waiting period
 * @param members the members that cause {@link Reason#OLD_VERSION} or {@link Reason#NO_READY_SPARE}
 */
public record SwapWait(
        String voter,

        @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
        Reason reason,

        long remainingMs,
        List<String> members) {
    public enum Reason {
        WAITING_PERIOD,
        LEASE,
        OPERATION,
        OLD_VERSION,
        NO_READY_SPARE
    }
}
