package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.RecordClient;
import io.raftkv.ctl.base.output.BestEffort;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads and writes the cluster's {@link HostRecord}s, which are named {@code host/<node>}. */
public record HostRecordClient(AgentClient client) {
    private static final String PREFIX = "host/";

    /** Keeps removals from exhausting the cluster's limit on records. */
    private static final int REMOVALS_MAX = 100;

    /**
     * Returns the records by node ID, or empty if the caller is not an administrator. The role
     * is checked first, so that monitoring does not fill the audit log with denied requests.
     */
    public Optional<SortedMap<String, ClusterRecord<HostRecord>>> list() {
        try {
            WhoAmIResponse caller = client.whoAmI();
            return caller.isAnybody() || caller.isAdministrator()
                    ? Optional.of(new RecordClient(client).list(PREFIX, HostRecord.class))
                    : Optional.empty();
        } catch (AgentException e) {
            if (e.exitCode() != ExitCode.ACCESS_DENIED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Returns the records of removed nodes, or an empty map if the records are unavailable. */
    public Map<String, ClusterRecord<HostRecord>> removals() {
        Map<String, ClusterRecord<HostRecord>> records = new TreeMap<>();
        BestEffort.find(this::list).ifPresent(records::putAll);
        records.values().removeIf(record -> record.value().removedBy() == null);
        return records;
    }

    public void put(String node, HostRecord record) {
        new RecordClient(client).put(PREFIX + node, record);
    }

    void pruneRemovals() {
        removals().entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().updatedMs()))
                .skip(REMOVALS_MAX)
                .flatMap(entry -> Stream.of(PlacementRecords.ZONE, PlacementRecords.SPARE, PREFIX)
                        .map(prefix -> prefix + entry.getKey()))
                .forEach(new RecordClient(client)::delete);
    }
}
