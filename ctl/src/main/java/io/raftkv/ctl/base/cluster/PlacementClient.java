package io.raftkv.ctl.base.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.RecordClient;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Writes the cluster's {@link PlacementRecords}. They outlive a node's removal, so that a rebuilt node keeps its role and zone. */
public record PlacementClient(AgentClient client) {
    /** Returns whether the node is a spare, or would join as one. */
    public boolean isMarkedAsSpare(String node) {
        return new RecordClient(client)
                .list(PlacementRecords.SPARE, JsonNode.class)
                .containsKey(node);
    }

    public void setSpare(String node, boolean spare) {
        if (spare || isMarkedAsSpare(node)) {
            set(PlacementRecords.SPARE + node, spare ? Map.of() : null);
        }
    }

    /**
     * Gives each lost voter's role to a surviving spare that has yet to join a recovered cluster. The lost node returns as a
     * spare. Can be repeated.
     */
    public void exchangeWithLostVoters(List<String> survivors, List<String> lostVoters) {
        Iterator<String> vacancies =
                lostVoters.stream().filter(id -> !isMarkedAsSpare(id)).toList().iterator();
        for (String survivor : survivors) {
            if (vacancies.hasNext() && isMarkedAsSpare(survivor)) {
                setSpare(survivor, false);
                setSpare(vacancies.next(), true);
            }
        }
    }

    /** @param zone empty to remove the node's zone */
    public void setZone(String node, String address, String zone) {
        set(PlacementRecords.ZONE + node, zone.isEmpty() ? null : new PlacementRecords.Zone(zone, address));
    }

    /** @param zone empty to remove the preference */
    public void setLeaderZone(String zone) {
        set(PlacementRecords.LEADER_ZONE, zone.isEmpty() ? null : new PlacementRecords.Zone(zone, null));
        releaseLeader();
    }

    /** Returns whether an operator has chosen this term's leader, which suspends the preference for a zone. */
    public boolean isLeaderChosen(Long term) {
        return new RecordClient(client)
                .list(PlacementRecords.MANUAL_TRANSFER, PlacementRecords.ManualTransfer.class).values().stream()
                        .anyMatch(transfer -> term == null || transfer.value().term() >= term);
    }

    /** Lets leadership return to the preferred zone, although it was transferred on request. */
    public void releaseLeader() {
        set(PlacementRecords.MANUAL_TRANSFER, null);
    }

    public void setSwapAfter(Duration period) {
        set(PlacementRecords.SWAP_AFTER, new PlacementRecords.SwapAfter(period.toMillis()));
    }

    /** @param value {@code null} to delete the record */
    private void set(String name, Object value) {
        RecordClient records = new RecordClient(client);
        if (value == null) {
            records.delete(name);
        } else {
            records.put(name, value);
        }
    }
}
