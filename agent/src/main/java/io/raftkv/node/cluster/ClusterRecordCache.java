package io.raftkv.node.cluster;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Caches the {@link ClusterRecord}s from the applied state. */
public final class ClusterRecordCache implements SystemRecordCache {
    private static final String PREFIX = "record/";
    private static final KeyRange KEYS = KeyRange.prefix(Bytes.utf8(PREFIX));
    private static final TypeReference<ClusterRecord<JsonNode>> TYPE = new TypeReference<>() {};

    private volatile SortedMap<String, ClusterRecord<JsonNode>> records = new ConcurrentSkipListMap<>();

    /** Returns the records whose names start with the prefix. */
    public SortedMap<String, ClusterRecord<JsonNode>> list(String prefix) {
        SortedMap<String, ClusterRecord<JsonNode>> copy = new TreeMap<>();
        // The copy constructor would read the size first, which can change during the iteration.
        records.subMap(prefix, prefix + Character.MAX_VALUE).forEach(copy::put);
        return copy;
    }

    public Optional<ClusterRecord<JsonNode>> get(String name) {
        return Optional.ofNullable(records.get(name));
    }

    /** Returns whether raftkvctl has recorded an operation of this epoch without its end ({@code docs/formats/operation.md}). */
    public boolean hasUnfinishedOperation(NodeIdentity self) {
        return list("operation/").values().stream()
                .map(ClusterRecord::value)
                .filter(operation -> operation.path("cluster").asText().equals(self.clusterId() + "/" + self.epoch()))
                .anyMatch(operation -> operation
                        .path("journal")
                        .valueStream()
                        .noneMatch(entry -> entry.path("type").asText().equals("ended")));
    }

    @Override
    public void load(KeySpaceReader reader) {
        SortedMap<String, ClusterRecord<JsonNode>> loaded = new ConcurrentSkipListMap<>();
        reader.scan(KeyNamespace.SYSTEM, KEYS, false, (key, value) -> {
            loaded.put(name(key), decode(value));
            return true;
        });
        records = loaded;
    }

    @Override
    public void onApplied(Bytes key, StoredValue value) {
        if (!KEYS.contains(key)) {
            return;
        }
        if (value == null) {
            records.remove(name(key));
        } else {
            records.put(name(key), decode(value));
        }
    }

    /** Returns the system key of the record with this name. */
    public static Bytes key(String name) {
        return Bytes.utf8(PREFIX + name);
    }

    private static String name(Bytes key) {
        return new String(key.unsafeArray(), StandardCharsets.UTF_8).substring(PREFIX.length());
    }

    private static ClusterRecord<JsonNode> decode(StoredValue value) {
        return Json.mapper()
                .convertValue(SystemRecordCache.decode(value, JsonNode.class).value(), TYPE);
    }
}
