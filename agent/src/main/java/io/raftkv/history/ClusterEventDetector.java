package io.raftkv.history;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.node.member.PeerStats;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Detects periods without a leader and the removal of members. Followers record these events too, because the leader's
 * history may be lost with the leader. Not thread-safe.
 */
final class ClusterEventDetector {
    /** A node without known peers is usually joining, but may have restarted from a snapshot that precedes the other members. */
    private static final Duration STARTUP_ALLOWANCE = Duration.ofSeconds(25);

    private final Function<String, Optional<Instant>> removalTime;
    /** {@code null} before the first call. */
    private Instant firstPoll;

    private List<String> members = List.of();
    /** {@code null} while the node has a leader. */
    private Instant leaderlessSince;
    /** The number of bytes received from each member as of {@link #leaderlessSince}. */
    private final Map<String, Long> receivedBytes = new HashMap<>();

    private boolean reported;

    ClusterEventDetector(Function<String, Optional<Instant>> removalTime) {
        this.removalTime = removalTime;
    }

    /** @param peers the other members */
    List<HistoryEvent> detect(Instant now, boolean hasLeader, List<PeerStats> peers) {
        List<HistoryEvent> events = new ArrayList<>();
        List<String> current = peers.stream().map(PeerStats::id).toList();
        firstPoll = Objects.requireNonNullElse(firstPoll, now);
        if (hasLeader) {
            members.stream()
                    .filter(id -> !current.contains(id) && wasRemovedSinceStart(id))
                    .forEach(id -> events.add(HistoryEvent.of(now, HistoryEvent.MEMBER_REMOVED, "member", id)));
            if (reported) {
                events.add(HistoryEvent.of(now, HistoryEvent.LEADER_FOUND));
            }
            members = current;
            leaderlessSince = null;
            reported = false;
        } else if (leaderlessSince == null) {
            leaderlessSince = now;
            receivedBytes.clear();
            peers.forEach(peer -> receivedBytes.put(peer.id(), peer.receivedBytes()));
        } else if (!reported
                && EventDetector.hasLasted(
                        peers.isEmpty() ? leaderlessSince.plus(STARTUP_ALLOWANCE) : leaderlessSince, now)) {
            events.add(HistoryEvent.of(leaderlessSince, HistoryEvent.NO_LEADER, "silent", silent(peers)));
            reported = true;
        }
        return events;
    }

    /**
     * Lists the voters that have not responded. A voter without a leader regularly requests the other voters' votes.
     */
    private String silent(List<PeerStats> peers) {
        return peers.stream()
                .filter(PeerStats::exchangesVotes)
                .filter(peer -> peer.receivedBytes() == receivedBytes.getOrDefault(peer.id(), 0L))
                .map(peer -> peer.id() + ",")
                .sorted()
                .collect(Collectors.joining());
    }

    /** A member also leaves the configuration of a node that replays the log from before that member joined. */
    private boolean wasRemovedSinceStart(String member) {
        return removalTime.apply(member).filter(firstPoll::isBefore).isPresent();
    }
}
