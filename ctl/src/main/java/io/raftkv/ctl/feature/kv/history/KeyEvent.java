package io.raftkv.ctl.feature.kv.history;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.api.kv.StoredChange;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.StoredEntry;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.LosslessUtf8;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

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

    /** Accepts values of any size. By default, Jackson rejects strings above 20 million characters. */
    static final ObjectMapper READER = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build());

    /**
     * @param line an output line of {@code offline history}
     * @param unseen the period in which the change happened, if only its result is known
     */
    static KeyEvent of(String line, KeyHistoryGap unseen) {
        JsonNode node;
        try {
            node = READER.readTree(line);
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

    /**
     * @param after the value that a put wrote, or empty if it is not needed
     * @param valueBytes the length to which the value's text is cut
     */
    static KeyEvent of(StoredChange change, Optional<StoredEntry> after, int valueBytes) {
        Optional<byte[]> value = after.map(StoredEntry::value).filter(bytes -> valueBytes > 0);
        Optional<String> text = value.flatMap(LosslessUtf8::decode);
        return new KeyEvent(
                Instant.ofEpochMilli(change.timeMs()).toString(),
                null,
                null,
                change.index(),
                change.revision(),
                change.op().equals("delete") ? "deleted" : "put",
                change.previous() != null,
                change.key(),
                change.keyEncoding(),
                after.map(entry -> entry.value().length).orElse(null),
                text.or(() -> value.map(Base64.getEncoder()::encodeToString))
                        .map(whole -> whole.substring(0, Math.min(whole.length(), valueBytes)))
                        .orElse(null),
                value.map(bytes -> text.isPresent() ? UTF8 : "base64").orElse(null),
                change.cause(),
                after.map(entry -> KeyFlags.format(entry.flags())).orElse(null),
                after.map(entry -> entry.life() instanceof KeyTtl.Held held ? held.session() : null)
                        .orElse(null));
    }

    private static Long number(JsonNode node, String name) {
        return node.has(name) ? node.path(name).asLong() : null;
    }

    /** Returns whether the change is known only to predate the available history. */
    boolean isEarlier() {
        return time == null && notBefore == null;
    }

    Bytes keyBytes() {
        return isText() ? Bytes.utf8(key) : Bytes.wrap(KeyRecord.base64(key));
    }

    boolean isDeletion() {
        return change.equals("deleted");
    }

    boolean isText() {
        return keyEncoding == null;
    }
}
