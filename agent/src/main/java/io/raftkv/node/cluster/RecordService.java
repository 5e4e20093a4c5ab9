package io.raftkv.node.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.cluster.ClusterRecord;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** Stores {@link ClusterRecord}s. */
public interface RecordService {
    /** Returns the records whose names start with the prefix, from this node's state. */
    SortedMap<String, ClusterRecord<JsonNode>> list(String prefix);

    /** Creates or replaces a record. */
    CompletableFuture<Void> put(String name, JsonNode value, String caller);

    /** Deletes a record if it exists. */
    CompletableFuture<Void> delete(String name);
}
