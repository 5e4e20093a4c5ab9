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

/** What a history has, oldest first, as much as shall be shown: a million changes must not fill the memory. */
final class KeyHistoryBuffer {
    private static final long BYTES_MAX = 64L << 20;

    private final int limit;
    private final Deque<KeyHistoryItem> items = new ArrayDeque<>();
    private final List<Gap> gaps = new ArrayList<>();
    private int count;
    private long bytes;
    private long omitted;

    /** @param limit how many changes to keep, the newest ones */
    KeyHistoryBuffer(int limit) {
        this.limit = limit;
    }

    /** A change, or what is known instead of some. */
    sealed interface KeyHistoryItem {}

    /**
     * A time of which nothing tells.
     *
     * @param from {@code null} for the beginning of all times
     * @param reason {@code null} if no backup was made that could tell
     */
    record Gap(Instant from, Instant to, String reason) implements KeyHistoryItem {}

    /**
     * @param line of {@code offline history}: kept as it came, because most are dropped again
     * @param unseen when it happened, if only its result is known
     */
    private record Line(String line, Gap unseen) implements KeyHistoryItem {}

    void add(Gap gap) {
        items.add(gap);
        gaps.add(gap);
    }

    void add(String line, Gap unseen) {
        items.add(new Line(line, unseen));
        count++;
        bytes += line.length();
        while (count > limit || bytes > BYTES_MAX && count > 1) {
            if (items.remove() instanceof Line oldest) {
                count--;
                bytes -= oldest.line().length();
                omitted++;
            }
        }
    }

    long total() {
        return omitted + count;
    }

    long omitted() {
        return omitted;
    }

    /** All of them, also before the first change that is kept. */
    List<Gap> gaps() {
        return gaps;
    }

    List<KeyHistoryItem> items() {
        return items.stream()
                .map(item -> item instanceof Line line ? KeyEvent.of(line) : item)
                .toList();
    }

    /**
     * One change of one key, as programs read it. The key and the value are in the form of {@link KeyRecord}.
     *
     * @param time of the leader; {@code null} if only the result is known
     * @param notBefore the earliest time of such a change, {@code null} for the beginning; like {@code notAfter}
     * @param index of the log entry
     * @param revision {@code null} where it is not known
     * @param change {@code put} or {@code deleted}
     * @param replaced whether the key existed before
     * @param sizeBytes of the value, {@code null} for a deletion
     * @param cause {@code expired} or {@code session} for a key that no client deleted, otherwise {@code null}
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
            String cause)
            implements KeyHistoryItem {
        private static final String UTF8 = "utf8";

        private static KeyEvent of(Line line) {
            JsonNode node;
            try {
                node = Json.mapper().readTree(line.line());
            } catch (JsonProcessingException e) {
                throw new UncheckedIOException(e);
            }
            boolean hasTimestamp = node.has("stamp_millis");
            Gap unseen = line.unseen();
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
                    node.path("cause").textValue());
        }

        private static Long number(JsonNode node, String name) {
            return node.has(name) ? node.path(name).asLong() : null;
        }

        /** Whether it is only known to be older than all that is told. */
        boolean isEarlier() {
            return time == null && notBefore == null;
        }

        boolean isText() {
            return keyEncoding == null;
        }
    }
}
