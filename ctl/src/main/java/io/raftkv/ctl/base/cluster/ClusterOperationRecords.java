package io.raftkv.ctl.base.cluster;

import io.raftkv.api.Json;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.RecordClient;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and writes the cluster's {@link OperationRecord}s, which are named {@code operation/<id>}.
 */
public record ClusterOperationRecords(AgentClient client) {
    /** The number of records that are kept. */
    public static final int RECORDS_MAX = 100;

    private static final String PREFIX = "operation/";

    /** The agents' limit for one record. */
    private static final int RECORD_BYTES_MAX = 16 * 1024;

    /** Returns the operations in the responding agent's state. */
    public List<Operation> list() {
        return list("");
    }

    public Optional<Operation> copyOf(Operation operation) {
        return list(operation.id()).stream().filter(operation::isSameAs).findFirst();
    }

    private List<Operation> list(String idPrefix) {
        return records(idPrefix).entrySet().stream()
                .flatMap(entry -> operation(idPrefix + entry.getKey(), entry.getValue()).stream())
                .toList();
    }

    private Map<String, ClusterRecord<OperationRecord>> records(String idPrefix) {
        return new RecordClient(client).list(PREFIX + idPrefix, OperationRecord.class);
    }

    /** Ignores the records that a restore has brought back as unfinished, and those that a clone has inherited. */
    private Optional<Operation> operation(String id, ClusterRecord<OperationRecord> stored) {
        String writtenTo = String.valueOf(stored.value().cluster());
        return client.cluster()
                .flatMap(current -> stored.value()
                        .toOperation()
                        .filter(operation -> operation.id().equals(id))
                        .filter(operation -> operation.ended().isPresent()
                                ? writtenTo.startsWith(current.clusterId() + "/")
                                : writtenTo.equals(current.toString())));
    }

    /** Writes a record. A read must precede the call, so that the client knows the cluster's epoch. */
    public void put(Operation operation) {
        OperationRecord record = OperationRecord.of(
                operation, client.cluster().map(ClusterTag::toString).orElse(null));
        new RecordClient(client)
                .put(
                        PREFIX + operation.id(),
                        Json.bytes(record).length <= RECORD_BYTES_MAX ? record : record.summary());
    }

    /** Deletes the oldest records above the limit, except those of unfinished operations. */
    public void prune() {
        records("").entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().updatedMs()))
                .skip(RECORDS_MAX)
                .filter(entry -> operation(entry.getKey(), entry.getValue())
                        .filter(operation -> operation.ended().isEmpty())
                        .isEmpty())
                .forEach(entry -> new RecordClient(client).delete(PREFIX + entry.getKey()));
    }
}
