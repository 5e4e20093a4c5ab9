package io.raftkv.ctl.service.keys;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.BatchOperation;
import io.raftkv.api.kv.BatchOperationResult;
import io.raftkv.api.kv.BatchRequest;
import io.raftkv.api.kv.BatchResponse;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import java.util.Base64;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Deletes keys in one batch, which it splits if the agent rejects the batch as too large.
 *
 * @param onDeleted receives the number of keys that each batch has deleted
 */
public record BatchDeleter(AgentClient client, LongConsumer onDeleted) {

    public void delete(List<Bytes> keys) {
        List<BatchOperation> operations = keys.stream()
                .map(key -> Base64.getEncoder().encodeToString(key.unsafeArray()))
                .map(key -> new BatchOperation("delete", key, "base64", null, null, null, null))
                .toList();
        try {
            BatchResponse response = client.batch(Json.bytes(new BatchRequest(operations, null, null)));
            onDeleted.accept(response.results().stream()
                    .filter(BatchOperationResult::existed)
                    .count());
        } catch (AgentException e) {
            if (e.errorCode() != ErrorCode.TOO_LARGE || keys.size() == 1) {
                throw e;
            }
            delete(keys.subList(0, keys.size() / 2));
            delete(keys.subList(keys.size() / 2, keys.size()));
        }
    }
}
