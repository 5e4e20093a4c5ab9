package io.raftkv.ctl.service.kit;

import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.RecordClient;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.credentials.RotationRecords;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The state of a cluster's newest recovery kit, with a description for the operator. */
public record KitStatus(KitState state, String description) {
    public static final String REMEDY = "raftkvctl kit create FILE";

    /** Queries the cluster. Any failure results in {@link KitState#UNKNOWN}. */
    public static KitStatus of(AgentClient client) {
        try {
            WhoAmIResponse caller = client.whoAmI();
            if (!caller.isAnybody() && !caller.isAdministrator()) {
                return new KitStatus(KitState.UNKNOWN, "only an administrator can check the recovery kit");
            }
            Map<String, ClusterRecord<KitRecord>> records =
                    new RecordClient(client).list(KitRecord.NAME, KitRecord.class);
            return of(client, records.get(""));
        } catch (CtlException e) {
            return new KitStatus(KitState.UNKNOWN, "cannot read the recovery kit's record: " + e.getMessage());
        }
    }

    private static KitStatus of(AgentClient client, ClusterRecord<KitRecord> record) {
        // A clone that was restored under a new cluster ID inherits the original's record.
        if (record == null
                || client.cluster()
                        .filter(tag -> !tag.clusterId().equals(record.value().clusterId()))
                        .isPresent()) {
            return new KitStatus(KitState.MISSING, "no recovery kit has been created");
        }
        String kit = "the recovery kit from "
                + Instant.ofEpochMilli(record.updatedMs()).truncatedTo(ChronoUnit.SECONDS);
        List<String> rotated = rotatedSince(client, record.value().rotations());
        if (!rotated.isEmpty()) {
            return new KitStatus(
                    KitState.OUTDATED, kit + " is older than the rotation of " + String.join(" and ", rotated));
        }
        Set<String> members = client.nodes().nodes().stream().map(NodeView::id).collect(Collectors.toSet());
        return members.equals(Set.copyOf(record.value().nodes()))
                ? new KitStatus(
                        KitState.CURRENT,
                        kit + " has the current members and credentials; its configuration files were not compared")
                : new KitStatus(KitState.OUTDATED, kit + " is older than a membership change");
    }

    /**
     * Names the credentials that were rotated after a kit was created. Only the cluster's own timestamps are compared,
     * so the workstation's clock does not matter.
     *
     * @param known see {@link RecoveryKit#rotations}
     */
    public static List<String> rotatedSince(AgentClient client, Map<String, Long> known) {
        return new RotationRecords(client)
                .lastRotations().entrySet().stream()
                        .filter(each -> each.getValue().toEpochMilli()
                                > known.getOrDefault(each.getKey().name(), Long.MIN_VALUE))
                        .map(each -> "the " + each.getKey().description())
                        .toList();
    }
}
