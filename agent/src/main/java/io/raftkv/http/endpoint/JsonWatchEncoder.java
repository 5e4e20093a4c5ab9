package io.raftkv.http.endpoint;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.WatchLine;
import io.raftkv.command.Bytes;
import io.raftkv.node.watch.KeyChangeEvent;
import io.raftkv.node.watch.KeyChangeKind;
import io.raftkv.node.watch.WatchEncoder;
import io.raftkv.node.watch.WatchResponse;
import io.raftkv.node.watch.WatchTermination;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Encodes watch responses in the {@link WatchLine} format without an object mapper. */
enum JsonWatchEncoder implements WatchEncoder {
    /**
     * The streaming format: one line per command, with separate lines for a reset and for a bookmark without changes.
     */
    LINES {
        @Override
        void write(Output out, WatchResponse watchResponse) throws IOException {
            if (watchResponse.reset()) {
                out.writeLine(Optional.empty(), true, null);
            }
            List<KeyChangeEvent> changes = watchResponse.changes();
            boolean bookmarked = false;
            for (int from = 0, to = 0; from < changes.size(); from = to) {
                long bookmark = changes.get(from).bookmark();
                while (to < changes.size() && changes.get(to).bookmark() == bookmark) {
                    to++;
                }
                bookmarked = bookmark != 0
                        && (to < changes.size() || watchResponse.bookmark().isPresent());
                out.writeLine(bookmarked ? Optional.of(bookmark) : Optional.empty(), false, changes.subList(from, to));
            }
            if (!bookmarked && watchResponse.bookmark().isPresent()) {
                out.writeLine(watchResponse.bookmark(), false, null);
            }
        }
    },
    /** The long-poll format: a single object. */
    OBJECT {
        @Override
        void write(Output out, WatchResponse watchResponse) throws IOException {
            out.writeLine(watchResponse.bookmark(), watchResponse.reset(), watchResponse.changes());
        }
    };

    /** Equals the limit for new values. */
    private static final int PREVIOUS_VALUE_BYTES_MAX = 64 << 10;

    abstract void write(Output out, WatchResponse watchResponse) throws IOException;

    /** Returns this format with the value that each change replaced. */
    WatchEncoder withPreviousValues() {
        return new WithPreviousValues(this);
    }

    private record WithPreviousValues(JsonWatchEncoder format) implements WatchEncoder {
        @Override
        public byte[] encode(WatchResponse watchResponse, boolean values) {
            return format.encode(watchResponse, values);
        }

        @Override
        public boolean isSplittable() {
            return format.isSplittable();
        }

        @Override
        public boolean needsStoredValues() {
            return true;
        }

        @Override
        public boolean needsReplacedValues() {
            return true;
        }
    }

    static byte[] finalLines(WatchTermination watchTermination) {
        String bookmark = watchTermination.bookmark() == null
                ? ""
                : Json.text(new WatchLine(watchTermination.bookmark(), null, null, null, null)) + "\n";
        WatchLine line = new WatchLine(null, null, null, watchTermination.code().name(), watchTermination.message());
        return (bookmark + Json.text(line) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean isSplittable() {
        return this == LINES;
    }

    @Override
    public byte[] encode(WatchResponse watchResponse, boolean values) {
        ByteArrayBuilder bytes = new ByteArrayBuilder();
        try (JsonGenerator json = Json.mapper().createGenerator(bytes)) {
            json.setRootValueSeparator(null);
            write(new Output(json, bytes, values), watchResponse);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    record Output(JsonGenerator json, ByteArrayBuilder bytes, boolean values) {
        /** @param changes {@code null} to omit the field */
        void writeLine(Optional<Long> bookmark, boolean reset, List<KeyChangeEvent> changes) throws IOException {
            json.writeStartObject();
            if (bookmark.isPresent()) {
                json.writeNumberField("revision", bookmark.get());
            }
            if (reset) {
                json.writeBooleanField("reset", true);
            }
            if (changes != null) {
                json.writeArrayFieldStart("changes");
                for (KeyChangeEvent change : changes) {
                    change(change);
                }
                json.writeEndArray();
            }
            json.writeEndObject();
            json.writeRaw('\n');
        }

        private void change(KeyChangeEvent change) throws IOException {
            if (bytes.size() > ListEndpoint.RESPONSE_BYTES_MAX) {
                throw new ApiException(
                        ErrorCode.TOO_LARGE,
                        "the response would exceed " + (ListEndpoint.RESPONSE_BYTES_MAX >> 20)
                                + " MiB: watch fewer keys, or with values=false");
            }
            json.writeStartObject();
            json.writeStringField("op", change.kind().isPut() ? "put" : "delete");
            text("key", "key_encoding", change.key());
            if (values && change.kind() == KeyChangeKind.PUT) {
                text("value", "encoding", change.value());
            } else if (values && change.kind() == KeyChangeKind.OMITTED) {
                json.writeBooleanField("omitted", true);
            }
            json.writeNumberField("revision", change.revision());
            if (change.previous() != 0) {
                json.writeNumberField("previous", change.previous());
            }
            if (change.replaced() != null && change.replaced().value().length() > PREVIOUS_VALUE_BYTES_MAX) {
                json.writeBooleanField("previous_omitted", true);
            } else if (change.replaced() != null) {
                text("previous_value", "previous_encoding", change.replaced().value());
            }
            if (!change.kind().isPut() && change.kind() != KeyChangeKind.DELETE) {
                json.writeStringField("cause", change.kind() == KeyChangeKind.EXPIRED ? "expired" : "session");
            }
            json.writeEndObject();
        }

        private void text(String field, String encodingField, Bytes content) throws IOException {
            Optional<String> text = TextOrBase64Codec.text(content);
            json.writeStringField(field, text.isPresent() ? text.get() : TextOrBase64Codec.base64(content));
            if (text.isEmpty()) {
                json.writeStringField(encodingField, TextOrBase64Codec.BASE64);
            }
        }
    }
}
