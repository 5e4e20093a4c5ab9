package io.raftkv.ctl.base.client;

import io.raftkv.api.Json;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.api.cluster.RecordsResponse;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads and writes {@link ClusterRecord}s. Calls throw the same exceptions as {@link AgentClient}. */
public record RecordClient(AgentClient client) {
    private static final String PATH = "/admin/records";

    /**
     * Returns the records under a prefix, keyed by the rest of their names. They come
     * from the responding agent's local state, so no quorum is needed. Records that are not valid for the type are
     * omitted.
     */
    public <T> SortedMap<String, ClusterRecord<T>> list(String prefix, Class<T> type) {
        SortedMap<String, ClusterRecord<T>> found = new TreeMap<>();
        client.get(PATH + "?prefix=" + PercentEncoder.encodeQuery(prefix), RecordsResponse.class)
                .records()
                .forEach((name, record) ->
                        record.as(type).ifPresent(typed -> found.put(name.substring(prefix.length()), typed)));
        return found;
    }

    /** Creates or replaces a record. */
    public void put(String name, Object value) {
        change("PUT", name, Json.bytes(value));
    }

    /** Deletes a record if it exists. */
    public void delete(String name) {
        change("DELETE", name, new byte[0]);
    }

    private void change(String method, String name, byte[] body) {
        client.change(method, PATH + "?name=" + PercentEncoder.encodeQuery(name), body);
    }
}
