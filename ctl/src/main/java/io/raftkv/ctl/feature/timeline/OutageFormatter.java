package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.service.history.NodeEvent;
import io.raftkv.ctl.service.history.Outage;

/** Describes a node's outage for the timeline. */
record OutageFormatter(Outage outage) {
    /** @param down whether the node is a member that is currently down */
    TimelineEntry entry(boolean down) {
        return outage.cause()
                .map(cause -> withEnd(onset(cause), down))
                .orElseGet(() ->
                        at(TimelineSeverity.NOTICE, outage.node() + " started").append(outage.describeStart()));
    }

    private TimelineEntry at(TimelineSeverity severity, String summary) {
        return TimelineEntry.at(outage.since(), TimelineCategory.NODE, severity, outage.node(), summary);
    }

    private TimelineEntry onset(NodeEvent cause) {
        NodeEventFormatter formatter = new NodeEventFormatter(cause);
        TimelineEntry recorded = formatter.entry();
        TimelineEntry entry = cause.is(HistoryEvent.MEMBER_SILENT)
                ? at(
                        TimelineSeverity.FAILURE,
                        outage.node()
                                + (outage.wasNeverReached()
                                        ? " did not respond to the leader"
                                        : " stopped responding to the leader"))
                : at(outage.failedStart().isEmpty() ? recorded.weight() : TimelineSeverity.FAILURE, recorded.gist())
                        .withText(recorded.text());
        return entry.append(outage.isDatedByCause() ? formatter.timeCaveat() : "")
                .append(outage.failedStart()
                        .filter(start -> !cause.is(HistoryEvent.NOT_STARTED))
                        .map(start ->
                                "; " + new NodeEventFormatter(start).entry().text())
                        .orElse(""));
    }

    private TimelineEntry withEnd(TimelineEntry entry, boolean down) {
        if (outage.departure().isPresent()) {
            NodeEvent departure = outage.departure().get();
            return departure.time().isBefore(outage.since())
                    ? entry.append("; it had already been removed")
                    : entry.append(
                                    departure.isRemoval()
                                            ? "; it was removed from the cluster"
                                            : "; the cluster was recovered without its data")
                            .withEnd(outage.until());
        }
        if (outage.until() == null && !down) {
            // The node was removed, or only an older agent saw it recover.
            return entry.append("; no recovery was recorded");
        }
        if (outage.endedByExit()) {
            return entry.append(" while it was running").withEnd(outage.until());
        }
        String recovery = outage.until() == null
                ? "; it has not recovered"
                : outage.hasStarted() ? "; it started again" : "; it responded again";
        return entry.append(recovery + outage.describeStart()).withEnd(outage.until());
    }
}
