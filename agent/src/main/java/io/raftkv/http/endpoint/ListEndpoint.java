package io.raftkv.http.endpoint;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.JsonBuffer;
import io.raftkv.http.codec.ListEncoder;
import io.raftkv.http.codec.PercentEncoding;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.ListItem;
import io.raftkv.node.ListPage;
import io.raftkv.node.ListQuery;
import io.raftkv.node.ReadConsistency;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** Serves {@code GET /keys} and {@code GET /export} in key order, and {@code GET /changes} in revision order. */
public final class ListEndpoint {
    static final int LIMIT_DEFAULT = 1000;
    static final int LIMIT_MAX = 10_000;

    /** A response that cannot be split may exceed this size only by its last value. */
    static final long RESPONSE_BYTES_MAX = 8 << 20;

    /** A page must fit into the working memory even if JSON makes its last value six times larger. */
    private static final long PAGE_BYTES_MAX =
            Math.min(RESPONSE_BYTES_MAX, Runtime.getRuntime().maxMemory() / 30);

    private final AuthorizingKvService kv;

    public ListEndpoint(AuthorizingKvService kv) {
        this.kv = kv;
    }

    void list(Exchange exchange) {
        QueryParameters parameters = exchange.parameters();
        boolean reverse = parameters.flag("reverse");
        boolean values = parameters.flag("values");
        int limit = parameters.integer("limit", LIMIT_DEFAULT, 1, LIMIT_MAX);
        Optional<Cursor> cursor = cursor(parameters, reverse);
        KeyRange range =
                range(parameters).intersect(cursor.map(Cursor::remaining).orElse(KeyRange.ALL));
        Optional<Long> revision = revision(parameters, cursor);
        boolean pinned = parameters.flag("pin_revision") || revision.isPresent();
        ReadConsistency consistency = ConsistencyParameterParser.parse(exchange);
        Consumer<ListPage> respond = page -> exchange.respond(
                200, Exchange.JSON, page(new JsonBuffer(exchange.memory()), page, reverse, values, pinned));
        if (range.isEmpty()) {
            respond.accept(new ListPage(List.of(), false, 0));
            return;
        }
        ListQuery query = new ListQuery(range, reverse, limit, values, PAGE_BYTES_MAX);
        exchange.respondWhen(
                pinned ? kv.listAt(exchange, query, revision, consistency) : kv.list(exchange, query, consistency),
                respond);
    }

    void export(Exchange exchange) {
        KeyRange range = range(exchange.parameters());
        exchange.respondOnFailure(kv.export(
                exchange, range, ConsistencyParameterParser.parse(exchange), (view, from) -> {
                    ListEncoder list = new ListEncoder(from, exchange.memory());
                    view.scan(KeyNamespace.DATA, list.remaining(range), false, (key, value) -> {
                        list.add(json -> writeItem(json, ListItem.of(key, value), kv), key.successor());
                        return !list.isFull();
                    });
                    return list.finish();
                }));
    }

    void changes(Exchange exchange) {
        QueryParameters parameters = exchange.parameters();
        int limit = parameters.integer("limit", LIMIT_DEFAULT, 1, LIMIT_MAX);
        exchange.respondWhen(
                kv.changes(exchange, range(parameters), parameters.nonNegativeLong("after"), limit),
                page -> exchange.respondJson(200, page));
    }

    /** Returns the intersection of the ranges that {@code prefix}, {@code start} and {@code end} select. */
    static KeyRange range(QueryParameters parameters) {
        return KeyRange.prefix(parameters.bytes("prefix").orElse(Bytes.EMPTY))
                .intersect(new KeyRange(
                        parameters.bytes("start").orElse(Bytes.EMPTY),
                        parameters.bytes("end").filter(end -> !end.isEmpty()).orElse(null)));
    }

    /** Returns the revision that the request or its cursor pins. */
    private static Optional<Long> revision(QueryParameters parameters, Optional<Cursor> cursor) {
        Optional<Long> requested = parameters.nonNegativeLong("revision");
        if (cursor.isEmpty()) {
            return requested;
        }
        Optional<Long> pinned = cursor.get().revision();
        if (requested.isPresent() && pinned.isPresent() && !requested.equals(pinned)) {
            throw QueryParameters.badRequest(
                    "query parameter 'cursor' belongs to a listing at revision " + pinned.get());
        }
        if (requested.isEmpty() && pinned.isEmpty() && parameters.flag("pin_revision")) {
            throw QueryParameters.badRequest("query parameter 'cursor' belongs to a listing without 'pin_revision'");
        }
        return pinned.or(() -> requested);
    }

    private static Optional<Cursor> cursor(QueryParameters parameters, boolean reverse) {
        Optional<String> cursor = parameters.text("cursor").filter(text -> !text.isEmpty());
        if (cursor.isEmpty()) {
            return Optional.empty();
        }
        Cursor from;
        try {
            from = Cursor.decode(cursor.get());
        } catch (IllegalArgumentException e) {
            throw QueryParameters.badRequest("query parameter 'cursor' is not one that this route returned");
        }
        if (from.reverse() != reverse) {
            throw QueryParameters.badRequest("query parameter 'cursor' belongs to a listing in the other direction");
        }
        return Optional.of(from);
    }

    /**
     * Serializes a page. The page ends when its JSON reaches {@link #PAGE_BYTES_MAX}, even if the raw values are
     * smaller, because each control character takes six bytes.
     */
    private byte[] page(JsonBuffer out, ListPage page, boolean reverse, boolean values, boolean pinned) {
        List<ListItem> items = page.items();
        List<Integer> percentEncoded = new ArrayList<>();
        out.write(json -> {
            int written = 0;
            json.writeStartObject();
            json.writeArrayFieldStart("keys");
            while (written < items.size() && out.size() <= PAGE_BYTES_MAX) {
                ListItem item = items.get(written);
                if (values) {
                    writeItem(json, item, kv);
                } else if (!writeKey(json, item.key())) {
                    percentEncoded.add(written);
                }
                written++;
            }
            json.writeEndArray();
            json.writeNumberField("count", written);
            boolean hasMore = page.hasMore() || written < items.size();
            json.writeBooleanField("has_more", hasMore);
            if (hasMore) {
                Optional<Long> revision = pinned ? Optional.of(page.revision()) : Optional.empty();
                json.writeStringField(
                        "next_cursor",
                        new Cursor(reverse, revision, items.get(written - 1).key()).encode());
            }
            if (page.revision() > 0) { // no state is read for an empty range
                json.writeNumberField("revision", page.revision());
            }
            if (!percentEncoded.isEmpty()) {
                json.writeArrayFieldStart("percent_encoded");
                for (int index : percentEncoded) {
                    json.writeNumber(index);
                }
                json.writeEndArray();
            }
            json.writeEndObject();
        });
        return out.toBytes();
    }

    /** @return whether the key is text; other keys are percent-encoded */
    private static boolean writeKey(JsonGenerator json, Bytes key) throws IOException {
        Optional<String> text = TextOrBase64Codec.text(key);
        json.writeString(text.isPresent() ? text.get() : PercentEncoding.encode(key));
        return text.isPresent();
    }

    /** Serializes one key as a JSON object, in the format of a listing with values. */
    static void writeItem(JsonGenerator json, ListItem item, AuthorizingKvService kv) throws IOException {
        json.writeStartObject();
        Optional<String> key = TextOrBase64Codec.text(item.key());
        json.writeStringField("key", key.isPresent() ? key.get() : TextOrBase64Codec.base64(item.key()));
        if (key.isEmpty()) {
            json.writeStringField("key_encoding", TextOrBase64Codec.BASE64);
        }
        Optional<String> value = TextOrBase64Codec.text(item.value());
        json.writeStringField("value", value.isPresent() ? value.get() : TextOrBase64Codec.base64(item.value()));
        json.writeStringField("encoding", value.isPresent() ? TextOrBase64Codec.UTF8 : TextOrBase64Codec.BASE64);
        json.writeNumberField("revision", item.revision());
        if (item.flags() != 0) {
            json.writeStringField(KeyFlags.NAME, KeyFlags.format(item.flags()));
        }
        if (item.expiry() != null) {
            long number = item.expiry().number();
            switch (item.expiry().kind()) {
                case DEADLINE -> json.writeNumberField("expires_in_ms", kv.millisUntil(number));
                case SESSION -> json.writeStringField("session", Long.toString(number));
                case LOCK -> json.writeStringField("holder", Long.toString(number));
            }
        }
        json.writeEndObject();
    }

    /**
     * An opaque pagination cursor: the version, direction, pinned revision, last key and a checksum in URL-safe Base64.
     *
     * @param revision empty if each page reflects the state at the time it is read
     */
    record Cursor(boolean reverse, Optional<Long> revision, Bytes lastKey) {
        private static final byte VERSION = 1;
        private static final byte VERSION_WITH_REVISION = 2;
        private static final int HEADER_BYTES = 2;

        KeyRange remaining() {
            return reverse ? new KeyRange(Bytes.EMPTY, lastKey) : new KeyRange(lastKey.successor(), null);
        }

        private static int keyOffset(boolean pinned) {
            return HEADER_BYTES + (pinned ? Long.BYTES : 0);
        }

        String encode() {
            ByteBuffer buffer = ByteBuffer.allocate(keyOffset(revision.isPresent()) + lastKey.length() + Integer.BYTES);
            buffer.put(revision.isPresent() ? VERSION_WITH_REVISION : VERSION).put((byte) (reverse ? 1 : 0));
            revision.ifPresent(buffer::putLong);
            buffer.put(lastKey.unsafeArray());
            buffer.putInt(checksum(buffer.array(), buffer.position()));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(buffer.array());
        }

        /** @throws IllegalArgumentException unless {@code text} is a complete cursor of a known version */
        static Cursor decode(String text) {
            byte[] bytes = Base64.getUrlDecoder().decode(text);
            int keyEnd = bytes.length - Integer.BYTES;
            boolean pinned = keyEnd > 0 && bytes[0] == VERSION_WITH_REVISION;
            if (keyEnd <= keyOffset(pinned)
                    || (!pinned && bytes[0] != VERSION)
                    || ByteBuffer.wrap(bytes).getInt(keyEnd) != checksum(bytes, keyEnd)) {
                throw new IllegalArgumentException("not a cursor");
            }
            return new Cursor(
                    bytes[1] == 1,
                    pinned ? Optional.of(ByteBuffer.wrap(bytes).getLong(HEADER_BYTES)) : Optional.empty(),
                    Bytes.wrap(Arrays.copyOfRange(bytes, keyOffset(pinned), keyEnd)));
        }

        private static int checksum(byte[] bytes, int length) {
            CRC32C crc = new CRC32C();
            crc.update(bytes, 0, length);
            return (int) crc.getValue();
        }
    }
}
