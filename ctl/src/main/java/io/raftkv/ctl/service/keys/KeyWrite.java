package io.raftkv.ctl.service.keys;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.output.HeapLimit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A put or delete that takes effect only if its keys still have their records' revisions. Revision 0 is an absent key.
 *
 * @param counterpart the other key of a move: the source that a put deletes, or the copy that a delete requires
 */
public record KeyWrite(boolean deletes, KeyRecord record, Optional<KeyRecord> counterpart) {
    public static final int BATCH_MAX = 200;
    /** Well below the agent's {@code limits.max_request_size} of 1 MiB. */
    public static final int BATCH_BYTES_MAX = 400 << 10;

    /** The largest value that this process reads. An agent's {@code limits.max_request_size} is at most 64 MiB. */
    public static final int VALUE_BYTES_MAX = (int) Math.min(64 << 20, HeapLimit.BUFFER_BYTES_MAX);

    public static final String VALUE_LIMIT_HELP =
            "A value is limited to 64 MiB, and to an eighth of the heap (see RAFTKVCTL_JAVA_OPTS).";

    /** Applies all writes or none. */
    public static void sendBatch(AgentClient cluster, List<KeyWrite> writes) {
        ObjectNode body = Json.mapper().createObjectNode();
        ArrayNode operations = body.putArray("operations");
        ArrayNode conditions = body.putArray("conditions");
        for (KeyWrite write : writes) {
            write.keys()
                    .forEach(key ->
                            conditions.add(key.withoutValue().toJson().retain("key", "key_encoding", "revision")));
            if (!write.deletes) {
                ObjectNode put = write.record.toJson().retain("key", "key_encoding", "value", "encoding", "flags");
                write.record.life().ttl().ifPresent(ttl -> put.put("ttl", KeyTtl.format(ttl)));
                operations.add(put.put("op", "put"));
            }
            write.deleted()
                    .ifPresent(key -> operations.add(
                            key.toJson().retain("key", "key_encoding").put("op", "delete")));
        }
        cluster.batch(Json.bytes(body));
    }

    /** Sends only the put, whose value may exceed a batch, and returns the key's new revision. */
    public long sendPut(AgentClient cluster) {
        WriteCondition condition =
                record.revision() == 0 ? WriteCondition.IF_ABSENT : WriteCondition.ifRevision(record.revision());
        return cluster.put(
                record.key(), record.value(), condition, record.life().ttl(), record.flags());
    }

    Stream<KeyRecord> keys() {
        return Stream.concat(Stream.of(record), counterpart.stream());
    }

    private Optional<KeyRecord> deleted() {
        return deletes ? Optional.of(record) : counterpart;
    }

    int changedKeys() {
        return !deletes && counterpart.isPresent() ? 2 : 1;
    }
}
