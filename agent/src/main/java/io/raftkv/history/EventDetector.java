package io.raftkv.history;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.node.DiskStats;
import io.raftkv.node.member.PeerStats;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Detects low disk space and unresponsive members by comparing a node's condition with the previous check, about once a second. Not thread-safe. */
final class EventDetector {
    /**
     * Minimum time that a member must be unreachable, or disk space be sufficient again, before an event is recorded.
     */
    static final Duration DEBOUNCE_PERIOD = Duration.ofSeconds(5);

    /** Time of each member's last response, or of the first check that found none. Tracked only on the leader. */
    private final Map<String, Instant> lastContact = new HashMap<>();

    private final Set<String> unreachable = new HashSet<>();
    /** {@code null} before the first check. */
    private Instant previousCheck;

    private boolean diskLow;
    /** {@code null} unless disk space has recovered and the recovery is not yet reported. */
    private HistoryEvent pendingDiskRecovery;

    /**
     * Creates a detector.
     *
     * @param earlier events from previous processes, which may include an unresolved low-disk event
     */
    EventDetector(List<HistoryEvent> earlier) {
        for (HistoryEvent event : earlier) {
            diskLow = event.code().equals(HistoryEvent.DISK_SPACE_LOW)
                    || (diskLow && !event.code().equals(HistoryEvent.DISK_SPACE_RECOVERED));
        }
    }

    /**
     * Returns the events since the previous check.
     *
     * @param disk called only when needed, because it accesses the file system
     * @param followers the other members if this node is the leader, otherwise empty
     */
    List<HistoryEvent> detect(
            Instant now, List<HealthProblem> problems, Supplier<DiskStats> disk, List<PeerStats> followers) {
        List<HistoryEvent> events = new ArrayList<>();

        if (diskLow || problems.stream().anyMatch(problem -> problem.code().equals(HealthProblem.NO_SPACE))) {
            checkDiskSpace(disk.get(), now, events);
        }
        checkMembers(followers, now, events);
        return events;
    }

    private void checkDiskSpace(DiskStats disk, Instant now, List<HistoryEvent> events) {
        if (disk.freeBytes() < disk.reserveBytes()) {
            if (!diskLow) {
                events.add(HistoryEvent.of(
                        now,
                        HistoryEvent.DISK_SPACE_LOW,
                        "free_bytes",
                        disk.freeBytes(),
                        "reserve_bytes",
                        disk.reserveBytes()));
            }
            diskLow = true;
            pendingDiskRecovery = null;
        } else if (diskLow && pendingDiskRecovery == null) {
            pendingDiskRecovery =
                    HistoryEvent.of(now, HistoryEvent.DISK_SPACE_RECOVERED, "free_bytes", disk.freeBytes());
        } else if (diskLow && hasLasted(pendingDiskRecovery.time(), now)) {
            events.add(pendingDiskRecovery);
            diskLow = false;
        }
    }

    private void checkMembers(List<PeerStats> peers, Instant now, List<HistoryEvent> events) {
        List<String> ids = peers.stream().map(PeerStats::id).toList();
        lastContact.keySet().retainAll(ids);
        unreachable.retainAll(ids);
        if (previousCheck != null && hasLasted(previousCheck, now)) {
            // This process was paused, so it could not have received the members' responses.
            lastContact.keySet().retainAll(unreachable);
        }
        previousCheck = now;
        for (PeerStats peer : peers) {
            Instant known = lastContact.getOrDefault(peer.id(), now);
            // A reelected leader still has the contact time from its previous term.
            Instant last = peer.lastContactMillis() == null
                    ? known
                    : Collections.max(List.of(known, now.minusMillis(peer.lastContactMillis())));
            lastContact.put(peer.id(), last);
            if (hasLasted(last, now) ? unreachable.add(peer.id()) : unreachable.remove(peer.id())) {
                String code = unreachable.contains(peer.id()) ? HistoryEvent.MEMBER_SILENT : HistoryEvent.MEMBER_BACK;
                events.add(
                        unreachable.contains(peer.id()) && peer.receivedBytes() == 0
                                ? HistoryEvent.of(last, code, "member", peer.id(), "reached", false)
                                : HistoryEvent.of(last, code, "member", peer.id()));
            }
        }
    }

    static boolean hasLasted(Instant since, Instant now) {
        return !since.plus(DEBOUNCE_PERIOD).isAfter(now);
    }
}
