package io.raftkv.ctl.timeline;

import io.raftkv.api.HistoryApi.Event;
import io.raftkv.ctl.output.HumanSize;
import io.raftkv.ctl.past.NodePast;
import io.raftkv.ctl.timeline.Entry.Kind;
import io.raftkv.ctl.timeline.Entry.Weight;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** An {@link Event} of one node, at its time by this machine's clock. */
record NodeEvent(Instant time, String node, String code, Map<String, String> details) {
    /** The oldest first. */
    static List<NodeEvent> of(List<NodePast> pasts) {
        return pasts.stream()
                .flatMap(past -> past.events().stream()
                        .map(event -> new NodeEvent(
                                event.time().minus(past.clockAhead()), past.id(), event.code(), event.details())))
                .sorted(Comparator.comparing(NodeEvent::time))
                .toList();
    }

    boolean is(String other) {
        return code.equals(other);
    }

    boolean endsProcess() {
        return is(Event.STOPPED) || is(Event.FAILED) || is(Event.VANISHED);
    }

    Optional<String> detail(String name) {
        return Optional.ofNullable(details.get(name));
    }

    String member() {
        return detail("member").orElse("a member");
    }

    /** As a line of its own. */
    Entry entry() {
        Kind kind = is(Event.LEADER_WON) || is(Event.LEADER_LOST) ? Kind.LEADER : Kind.NODE;
        return Entry.at(time, kind, weight(), node, node + " " + gist()).adding(particulars());
    }

    /** What a line has to add if this is all that tells the time. */
    String doubt() {
        return is(Event.VANISHED) ? ", up to a minute after this time" : "";
    }

    private Weight weight() {
        return switch (code) {
            case Event.STARTED,
                    Event.STOPPED,
                    Event.LEADER_WON,
                    Event.MEMBER_BACK,
                    Event.ROOM_BACK,
                    Event.SNAPSHOT_INSTALLED -> Weight.NOTICE;
            case Event.FAILED,
                    Event.VANISHED,
                    Event.NOT_STARTED,
                    Event.ROOM_LOW,
                    Event.FILES_GONE,
                    Event.DATA_DIFFERS,
                    Event.FENCED -> Weight.FAILURE;
            default -> Weight.WARNING;
        };
    }

    private String gist() {
        return switch (code) {
            case Event.STARTED -> "started";
            case Event.STOPPED -> "was stopped";
            case Event.FAILED -> "failed";
            case Event.VANISHED -> "true".equals(details.get("rebooted")) ? "went down with its host" : "died";
            case Event.NOT_STARTED -> "could not start";
            case Event.LEADER_WON -> "became leader";
            case Event.LEADER_LOST -> "lost leadership";
            case Event.MEMBER_SILENT -> "got no response from " + member();
            case Event.MEMBER_BACK -> "regained contact with " + member();
            case Event.ROOM_LOW -> "ran out of disk space";
            case Event.ROOM_BACK -> "had enough disk space again";
            case Event.SNAPSHOT_FAILED -> "could not take a snapshot";
            case Event.SNAPSHOT_DAMAGED -> "detected that its latest snapshot is corrupt";
            case Event.SNAPSHOT_INSTALLED -> "caught up with a snapshot from the leader";
            case Event.FILES_GONE -> "lost files from its data directory";
            case Event.DATA_DIFFERS -> "detected replica divergence";
            case Event.FENCED -> "was fenced";
            default -> "reported " + code;
        };
    }

    private String particulars() {
        return switch (code) {
            case Event.STARTED -> part(" with version %s", "version");
            case Event.FAILED, Event.NOT_STARTED -> part(": %s", "reason") + part(" (exit %s)", "exit_code");
            case Event.VANISHED -> "true".equals(details.get("rebooted")) ? "" : " (killed or crashed)";
            case Event.LEADER_WON, Event.LEADER_LOST -> part(" (term %s)", "term");
            case Event.STOPPED, Event.MEMBER_SILENT, Event.MEMBER_BACK, Event.FILES_GONE, Event.DATA_DIFFERS -> "";
            case Event.ROOM_LOW, Event.ROOM_BACK ->
                size(": %s free", "free_bytes") + size(", below the reserve of %s", "reserve_bytes");
            case Event.FENCED -> part(": %s", "problem");
            default -> details.isEmpty() ? "" : " " + new TreeMap<>(details);
        };
    }

    private String part(String form, String name) {
        return detail(name).map(value -> form.replace("%s", value)).orElse("");
    }

    private String size(String form, String name) {
        return detail(name)
                .filter(bytes -> bytes.matches("\\d{1,18}"))
                .map(bytes -> form.replace("%s", HumanSize.of(Long.parseLong(bytes))))
                .orElse("");
    }
}
