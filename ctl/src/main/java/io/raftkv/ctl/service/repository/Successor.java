package io.raftkv.ctl.service.repository;

import io.raftkv.api.cluster.HistoryPoint;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/**
 * Identifies the history that has replaced a branch. That history may have no backup yet.
 *
 * @param point a point in that history
 * @param latestEpoch if the history has not started yet, any epoch from the point's up to this one matches; otherwise
 *     {@code null}
 */
public record Successor(HistoryPoint point, Long latestEpoch) {
    private static final Duration START_PERIOD = Duration.ofHours(1);

    public Successor {
        Objects.requireNonNull(point, "point");
    }

    public static Successor at(HistoryPoint point) {
        return new Successor(point, null);
    }

    /**
     * Identifies the history of a restored data directory whose agent has not been started. An epoch is the Unix second
     * in which it starts, so a later start than expected leaves the succession unconfirmed.
     */
    public static Successor startedSoonAfter(String clusterId, Instant restored) {
        return new Successor(
                HistoryPoint.startOfEpoch(clusterId, restored.getEpochSecond()),
                restored.plus(START_PERIOD).getEpochSecond());
    }

    boolean includes(HistoryPoint other) {
        return latestEpoch == null
                ? point.sharesLogWith(other)
                : point.clusterId().equals(other.clusterId())
                        && point.epoch() <= other.epoch()
                        && other.epoch() <= latestEpoch;
    }
}
