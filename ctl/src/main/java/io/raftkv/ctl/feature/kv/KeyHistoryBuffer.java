package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.service.keys.KeyRecord;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Collects the key changes to display, oldest first. The buffer is bounded, so that a large history cannot exhaust
 * memory.
 */
final class KeyHistoryBuffer {
    private static final long BYTES_MAX = 64L << 20;

    private final int limit;
    private final Deque<KeyHistoryItem> items = new ArrayDeque<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final ChangeBurstTracker burstTracker = new ChangeBurstTracker();
    private int count;
    private long bytes;
    private long omitted;

    /** @param limit the number of most recent changes to keep */
    KeyHistoryBuffer(int limit) {
        this.limit = limit;
    }

    /** An element of a key's history: a change, or a gap in which changes are unknown. */
    sealed interface KeyHistoryItem {}

    /**
     * A period that no available log covers.
     *
     * @param from the start, or {@code null} if unbounded
     * @param reason the cause, or {@code null} if no backup of that period was taken
     */
    record Gap(Instant from, Instant to, String reason) implements KeyHistoryItem {}

    /** @param bytes the length of the line from which the change was parsed */
    private record SizedEvent(KeyEvent event, int bytes) implements KeyHistoryItem {}

    void add(Gap gap) {
        items.add(gap);
        gaps.add(gap);
    }

    /**
     * @param line an output line of {@code offline history}
     * @param unseen the period in which the change happened, if only its result is known
     * @param previousEnd the end of the previous log, which precedes such a change
     */
    void add(String line, Gap unseen, long epoch, Optional<KeyHistoryPosition> previousEnd) {
        KeyEvent event = KeyEvent.of(line, unseen);
        burstTracker.add(
                event,
                event.index() != null
                        ? Optional.of(new UndoPoint(epoch, event.index() - 1))
                        : previousEnd.map(end -> new UndoPoint(end.epoch(), end.index())));
        items.add(new SizedEvent(event, line.length()));
        count++;
        bytes += line.length();
        while (count > limit || bytes > BYTES_MAX && count > 1) {
            if (items.remove() instanceof SizedEvent oldest) {
                count--;
                bytes -= oldest.bytes();
                omitted++;
            }
        }
    }

    ChangeBurstTracker burstTracker() {
        return burstTracker;
    }

    long total() {
        return omitted + count;
    }

    long omitted() {
        return omitted;
    }

    /** Returns all gaps, including those before the oldest retained change. */
    List<Gap> gaps() {
        return gaps;
    }

    List<KeyHistoryItem> items() {
        return items.stream()
                .map(item -> item instanceof SizedEvent sized ? sized.event() : item)
                .toList();
    }

    /**
     * One change to a key, in machine-readable form. The key and value are encoded as in {@link KeyRecord}.
     *
     * @param time the leader's timestamp, or {@code null} if only the result is known
     * @param notBefore the earliest possible time of such a change, or {@code null} if unbounded; {@code notAfter} is
     *     the latest
     * @param index the log index
     * @param revision {@code null} if unknown
     * @param change {@code put} or {@code deleted}
     * @param replaced whether the key existed before
     * @param sizeBytes the value's size, or {@code null} for a deletion
     * @param cause {@code expired} or {@code session} for a deletion that no client requested, otherwise {@code null}
     */
    record KeyEvent(
            String time,
            String notBefore,
            String notAfter,
            Long index,
            Long revision,
            String change,
            boolean replaced,
            String key,
            String keyEncoding,
            Integer sizeBytes,
            String value,
            String encoding,
            String cause,
            String flags,
            String holder)
            implements KeyHistoryItem {
        private static final String UTF8 = "utf8";

        private static KeyEvent of(String line, Gap unseen) {
            JsonNode node;
            try {
                node = Json.mapper().readTree(line);
            } catch (JsonProcessingException e) {
                throw new UncheckedIOException(e);
            }
            boolean hasTimestamp = node.has("stamp_millis");
            String keyEncoding = node.at("/key/encoding").asText();
            return new KeyEvent(
                    hasTimestamp
                            ? Instant.ofEpochMilli(node.path("stamp_millis").asLong())
                                    .toString()
                            : null,
                    hasTimestamp || unseen.from() == null ? null : unseen.from().toString(),
                    hasTimestamp ? null : unseen.to().toString(),
                    number(node, "index"),
                    number(node, "revision"),
                    node.path("change").asText(),
                    node.path("replaced").asBoolean(),
                    node.at("/key/data").asText(),
                    keyEncoding.equals(UTF8) ? null : keyEncoding,
                    node.has("size_bytes") ? node.path("size_bytes").asInt() : null,
                    node.at("/value/data").textValue(),
                    node.at("/value/encoding").textValue(),
                    node.path("cause").textValue(),
                    node.path("flags").textValue(),
                    node.path("holder").textValue());
        }

        private static Long number(JsonNode node, String name) {
            return node.has(name) ? node.path(name).asLong() : null;
        }

        /** Returns whether the change is known only to predate the available history. */
        boolean isEarlier() {
            return time == null && notBefore == null;
        }

        boolean isText() {
            return keyEncoding == null;
        }
    }
}
