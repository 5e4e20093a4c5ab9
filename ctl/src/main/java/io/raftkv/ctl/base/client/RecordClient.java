package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.api.cluster.RecordsResponse;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Reads and writes {@link ClusterRecord}s. Calls throw the same exceptions as {@link AgentClient}. */
public record RecordClient(AgentClient client) {
    private static final String PATH = "/admin/records";

    /**
     * Returns the records under a prefix, keyed by the rest of their names, or empty if the agent is too old. They come
     * from the responding agent's local state, so no quorum is needed. Records that are not valid for the type are
     * omitted.
     */
    public <T> Optional<SortedMap<String, ClusterRecord<T>>> list(String prefix, Class<T> type) {
        return ifSupported(() -> {
            SortedMap<String, ClusterRecord<T>> found = new TreeMap<>();
            client.get(PATH + "?prefix=" + PercentEncoder.encodeQuery(prefix), RecordsResponse.class)
                    .records()
                    .forEach((name, record) ->
                            record.as(type).ifPresent(typed -> found.put(name.substring(prefix.length()), typed)));
            return found;
        });
    }

    /** Creates or replaces a record. Returns false if the agent or the leader is too old. */
    public boolean put(String name, Object value) {
        return change("PUT", name, Json.bytes(value));
    }

    /** Deletes a record if it exists. Returns false if the agent or the leader is too old. */
    public boolean delete(String name) {
        return change("DELETE", name, new byte[0]);
    }

    private boolean change(String method, String name, byte[] body) {
        return ifSupported(() -> client.change(method, PATH + "?name=" + PercentEncoder.encodeQuery(name), body))
                .isPresent();
    }

    /** Returns the call's result, or empty if the agent does not have the route. */
    static <T> Optional<T> ifSupported(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (AgentException e) {
            if (e.errorCode() != ErrorCode.UNKNOWN_PATH) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
