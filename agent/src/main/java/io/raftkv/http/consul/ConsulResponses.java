package io.raftkv.http.consul;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyEntry;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.JsonBuffer;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.TransactionService;
import io.raftkv.node.member.ClusterService;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.PreEncodedHttpField;

/** Encodes the response bodies and headers that Consul's routes share. */
final class ConsulResponses {
    private static final HttpField KNOWN_LEADER = new PreEncodedHttpField("X-Consul-KnownLeader", "true");
    private static final HttpField NO_LEADER = new PreEncodedHttpField("X-Consul-KnownLeader", "false");
    private static final String LAST_CONTACT = "X-Consul-LastContact";
    private static final HttpField UP_TO_DATE = new PreEncodedHttpField(LAST_CONTACT, "0");
    private static final byte[] TRUE = "true".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FALSE = "false".getBytes(StandardCharsets.US_ASCII);

    private final ClusterService cluster;
    private final TransactionService views;
    private final SessionUuids uuids;

    ConsulResponses(ClusterService cluster, TransactionService views, SessionUuids uuids) {
        this.cluster = cluster;
        this.views = views;
        this.uuids = uuids;
    }

    static void respondBoolean(Exchange exchange, boolean result) {
        exchange.respond(200, Exchange.JSON, result ? TRUE : FALSE);
    }

    /** Sends the index only together with the result, so that a client cannot skip a change after an error. */
    void respondToRead(Exchange exchange, HttpField contentType, long index, Optional<byte[]> body) {
        addLeaderHeaders(exchange);
        HttpField header = indexHeader(index);
        body.ifPresentOrElse(
                content -> exchange.respond(200, contentType, content, header),
                () -> exchange.respond(404, null, Exchange.EMPTY, header));
    }

    static HttpField indexHeader(long index) {
        return new HttpField("X-Consul-Index", Long.toString(index));
    }

    void addLeaderHeaders(Exchange exchange) {
        boolean stale = exchange.parameters().has("stale");
        exchange.response().header(stale && cluster.leader().leader().isEmpty() ? NO_LEADER : KNOWN_LEADER);
        exchange.response().header(stale ? lastContact() : UP_TO_DATE);
    }

    /** Reports an unknown age as the header's maximum, so that it exceeds the client's {@code max_stale}. */
    private HttpField lastContact() {
        long millis = views.staleness().age().map(Duration::toMillis).orElse(Long.MAX_VALUE);
        return new HttpField(LAST_CONTACT, Long.toString(Math.min(millis, Integer.MAX_VALUE)));
    }

    byte[] singleEntry(KeyEntry entry, WorkingMemory memory) {
        return JsonBuffer.encode(memory, json -> {
            json.writeStartArray();
            write(json, entry);
            json.writeEndArray();
        });
    }

    byte[] transactionResults(List<KeyEntry> entries, WorkingMemory memory) {
        return JsonBuffer.encode(memory, json -> {
            json.writeStartObject();
            json.writeArrayFieldStart("Results");
            for (KeyEntry entry : entries) {
                if (isListable(entry.key())) {
                    json.writeStartObject();
                    json.writeFieldName("KV");
                    write(json, entry);
                    json.writeEndObject();
                }
            }
            json.writeEndArray();
            json.writeNullField("Errors");
            json.writeEndObject();
        });
    }

    /** Checks whether a key is valid UTF-8. JSON cannot represent other keys. */
    static boolean isListable(Bytes key) {
        return Bytes.utf8(key.toUtf8()).equals(key);
    }

    void write(JsonGenerator json, KeyEntry entry) throws IOException {
        json.writeStartObject();
        json.writeNumberField("LockIndex", entry.lockCount());
        json.writeStringField("Key", entry.key().toUtf8());
        json.writeFieldName("Flags");
        json.writeNumber(Long.toUnsignedString(entry.flags()));
        if (entry.value().isEmpty()) {
            json.writeNullField("Value");
        } else {
            json.writeBinaryField("Value", entry.value().unsafeArray());
        }
        if (entry.holder() != 0) {
            json.writeStringField("Session", uuids.format(entry.holder()));
        }
        json.writeNumberField("CreateIndex", entry.createRevision());
        json.writeNumberField("ModifyIndex", entry.revision());
        json.writeEndObject();
    }
}
