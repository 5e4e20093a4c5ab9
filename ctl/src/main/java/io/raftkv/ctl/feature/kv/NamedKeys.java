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
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The result of reading several named keys.
 *
 * @param entries one element per key, in order; empty if the key does not exist
 * @param revision empty if an agent before 1.6.0 returned each key at its own revision
 */
record NamedKeys(List<Optional<StoredEntry>> entries, Optional<Long> revision) {
    /** @param revision empty to read the current state */
    static NamedKeys read(AgentClient client, List<byte[]> keys, Optional<Long> revision, boolean stale) {
        if (revision.isPresent()) {
            return readEach(keys, key -> client.readAt(key, revision.get(), stale), revision);
        }
        return unless(ErrorCode.UNKNOWN_PATH, () -> of(client.readAll(keys, stale)))
                .orElseGet(() -> readEach(keys, key -> client.read(key, stale), Optional.empty()));
    }

    private static NamedKeys of(BatchGetResponse response) {
        return new NamedKeys(
                response.keys().stream()
                        .map(json -> Optional.of(json)
                                .filter(JsonNode::isObject)
                                .map(KeyRecord::parse)
                                .map(key -> new StoredEntry(key.value(), key.revision(), key.life(), key.flags())))
                        .toList(),
                Optional.of(response.revision()));
    }

    private static NamedKeys readEach(List<byte[]> keys, Function<byte[], StoredEntry> read, Optional<Long> revision) {
        return new NamedKeys(
                keys.stream()
                        .map(key -> unless(ErrorCode.KEY_NOT_FOUND, () -> read.apply(key)))
                        .toList(),
                revision);
    }

    /** Returns a request's result, or empty if the agent responds with the given error. */
    private static <T> Optional<T> unless(ErrorCode code, Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (AgentException e) {
            if (e.errorCode() != code) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
