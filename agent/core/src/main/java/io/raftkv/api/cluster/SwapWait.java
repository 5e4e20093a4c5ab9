package io.raftkv.api.cluster;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.List;

/**
 * The reason that the leader has not swapped a failed voter with a spare. The components are those of the {@link
 * PlacementStep}.
 */
public record SwapWait(
        String voter,

        @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
        PlacementReason reason,

        long remainingMs,
        List<String> members) {}
