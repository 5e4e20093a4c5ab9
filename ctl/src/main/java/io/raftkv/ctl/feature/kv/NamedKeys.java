package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.BatchGetResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.StoredEntry;
import io.raftkv.ctl.service.keys.KeyRecord;
import java.util.List;
import java.util.Optional;

/**
 * The result of reading several named keys.
 *
 * @param entries one element per key, in order; empty if the key does not exist
 */
record NamedKeys(List<Optional<StoredEntry>> entries, long revision) {
    /** @param revision empty to read the current state */
    static NamedKeys read(AgentClient client, List<byte[]> keys, Optional<Long> revision, boolean stale) {
        if (revision.isEmpty()) {
            return of(client.readAll(keys, stale));
        }
        return new NamedKeys(
                keys.stream()
                        .map(key -> readAt(client, key, revision.get(), stale))
                        .toList(),
                revision.get());
    }

    private static NamedKeys of(BatchGetResponse response) {
        return new NamedKeys(
                response.keys().stream()
                        .map(json -> Optional.of(json)
                                .filter(JsonNode::isObject)
                                .map(KeyRecord::parse)
                                .map(key -> new StoredEntry(key.value(), key.revision(), key.life(), key.flags())))
                        .toList(),
                response.revision());
    }

    private static Optional<StoredEntry> readAt(AgentClient client, byte[] key, long revision, boolean stale) {
        try {
            return Optional.of(client.readAt(key, revision, stale));
        } catch (AgentException e) {
            if (e.errorCode() != ErrorCode.KEY_NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
