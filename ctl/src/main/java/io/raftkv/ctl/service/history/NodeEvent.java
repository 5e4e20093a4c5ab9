package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node's {@link HistoryEvent}, with its time adjusted to the local clock. */
public record NodeEvent(Instant time, String node, String code, Map<String, String> details) {
    /** The code of a {@link Departure}, which the other members record. The node's open periods end there. */
    public static final String DEPARTED = "DEPARTED";

    private static final String INFERRED = "inferred";

    public static NodeEvent of(Departure departure) {
        return new NodeEvent(
                departure.time(), departure.node(), DEPARTED, Map.of("removed", String.valueOf(departure.removed())));
    }

    /** Returns the events from all histories, oldest first. */
    public static List<NodeEvent> of(List<NodeHistory> histories) {
        return histories.stream()
                .flatMap(history -> history.events().stream()
                        .map(event -> new NodeEvent(
                                event.time().minus(history.clockAhead()), history.id(), event.code(), event.details())))
                .sorted(Comparator.comparing(NodeEvent::time))
                .toList();
    }

    public boolean is(String other) {
        return code.equals(other);
    }

    public boolean endsProcess() {
        return is(HistoryEvent.STOPPED) || is(HistoryEvent.FAILED) || is(HistoryEvent.VANISHED);
    }

    public Optional<String> detail(String name) {
        return Optional.ofNullable(details.get(name));
    }

    public HistoryEvent toHistoryEvent() {
        return new HistoryEvent(time.toEpochMilli(), code, details);
    }

    public RecordedProblem problem() {
        return new RecordedProblem(details);
    }

    /** Returns whether the node learned of its own removal, or another member recorded that removal. */
    public boolean isRemoval() {
        return is(DEPARTED)
                ? Boolean.parseBoolean(details.get("removed"))
                : is(HistoryEvent.FENCED) && problem().isRemoval();
    }

    public String member() {
        return detail("member").orElse("a member");
    }

    /** Returns the exit of a node that is down, and whose history ends without a reason. */
    public static NodeEvent inferredExit(Instant lastRecord, String node) {
        return new NodeEvent(lastRecord, node, HistoryEvent.VANISHED, Map.of(INFERRED, "true"));
    }

    public boolean isInferred() {
        return details.containsKey(INFERRED);
    }
}
