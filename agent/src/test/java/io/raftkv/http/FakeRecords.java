package io.raftkv.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.node.cluster.RecordService;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** Keeps records in memory. */
final class FakeRecords implements RecordService {
    private final SortedMap<String, ClusterRecord<JsonNode>> records = new ConcurrentSkipListMap<>();

    @Override
    public SortedMap<String, ClusterRecord<JsonNode>> list(String prefix) {
        return records.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    @Override
    public CompletableFuture<Void> put(String name, JsonNode value, String caller) {
        records.put(name, new ClusterRecord<>(value, System.currentTimeMillis(), caller));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> delete(String name) {
        records.remove(name);
        return CompletableFuture.completedFuture(null);
    }
}
