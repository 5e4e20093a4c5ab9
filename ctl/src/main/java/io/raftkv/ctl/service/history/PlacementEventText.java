package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;

/** Describes a swap or a leadership transfer that the leader has recorded, with its reason. */
public final class PlacementEventText {
    private PlacementEventText() {}

    /** Returns the predicate of a sentence about the node that recorded the event. */
    public static String of(HistoryEvent event) {
        String member = event.displayText("member");
        String spare = event.displayText("spare");
        String reason = switch (event.displayText("cause")) {
            case "FAILURE" -> ", which had failed";
            case "SPREAD" -> ", to spread the voters over the zones";
            case "OPERATOR" -> ", on request";
            case "VOTER_RETURNED" -> ", because the voter had returned";
            case "NO_READY_SPARE" -> ", because the spare was not ready";
            case "MEMBER_FAILED" -> ", because another voter had failed";
            case "MEMBERSHIP_CHANGE" -> ", because an operator had changed the members";
            default -> "";
        };
        return switch (event.code()) {
            case HistoryEvent.VOTER_SWAPPED -> "promoted the spare " + spare + " in place of " + member + reason;
            case HistoryEvent.SWAP_CANCELED -> "canceled the swap of " + member + " with " + spare + reason;
            default -> "transferred leadership to " + member + " in the preferred zone " + event.displayText("zone");
        };
    }
}
