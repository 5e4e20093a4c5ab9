package io.raftkv.api.cluster;

import static com.fasterxml.jackson.annotation.JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.List;

/**
 * The leader's next automatic step. An action or a reason that a later version has added is read as {@code null}.
 *
 * @param from the member that gives up its vote or leadership
 * @param to the member that gains it, or {@code null} if there is no candidate
 * @param reason the reason to wait or to cancel, or {@code null}
 * @param remainingMs the rest of the waiting period
 * @param members the members that cause the reason
 */
public record PlacementStep(
        @JsonFormat(with = READ_UNKNOWN_ENUM_VALUES_AS_NULL) PlacementAction action,
        String from,
        String to,
        @JsonFormat(with = READ_UNKNOWN_ENUM_VALUES_AS_NULL) PlacementReason reason,
        long remainingMs,
        List<String> members) {
    public static PlacementStep of(PlacementAction action, String from, String to, long remainingMs) {
        return new PlacementStep(action, from, to, null, remainingMs, List.of());
    }

    public PlacementStep because(PlacementReason cause, List<String> causingMembers) {
        return new PlacementStep(action, from, to, cause, remainingMs, causingMembers);
    }

    public boolean waits() {
        return reason != null && action != PlacementAction.CANCEL_SWAP;
    }
}
