package io.raftkv.node.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.command.Bytes;
import io.raftkv.command.Mutation;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link RecordService} on a running node. Records are ordinary writes to the system key space, which
 * members of every version replicate.
 */
public final class RaftRecordService implements RecordService {
    private static final int RECORDS_MAX = 1_000;

    private final ClusterRecordCache cache;
    private final MembershipWriter writer;
    private final LeaderExecutor executor;
    private final ServingGate gate;

    public RaftRecordService(
            ClusterRecordCache cache, MembershipWriter writer, LeaderExecutor executor, ServingGate gate) {
        this.cache = cache;
        this.writer = writer;
        this.executor = executor;
        this.gate = gate;
    }

    @Override
    public SortedMap<String, ClusterRecord<JsonNode>> list(String prefix) {
        return cache.list(prefix);
    }

    @Override
    public CompletableFuture<Void> put(String name, JsonNode value, String caller) {
        return executor.submitAsLeader(gate, writer, () -> {
            Set<String> names = cache.list("").keySet();
            if (names.size() >= RECORDS_MAX && !names.contains(name)) {
                throw new ApiException(
                        ErrorCode.CONFLICT,
                        "the cluster already has " + RECORDS_MAX
                                + " records; delete unused ones with DELETE /admin/records");
            }
            Bytes record = SystemRecordCache.encode(new ClusterRecord<>(value, System.currentTimeMillis(), caller));
            writer.write(List.of(), new Mutation.Put(ClusterRecordCache.key(name), record));
            return null;
        });
    }

    @Override
    public CompletableFuture<Void> delete(String name) {
        return executor.submitAsLeader(gate, writer, () -> {
            writer.write(List.of(), new Mutation.Delete(ClusterRecordCache.key(name)));
            return null;
        });
    }
}
