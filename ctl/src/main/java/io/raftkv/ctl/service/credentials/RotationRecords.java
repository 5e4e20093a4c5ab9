package io.raftkv.ctl.service.credentials;

import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.RecordClient;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the cluster records {@code rotation/NAME}, whose timestamps show when each secret last changed. */
public record RotationRecords(AgentClient client) {
    private static final String PREFIX = "rotation/";

    /** Records a rotation. A failure causes only a warning, because the rotation itself has succeeded. */
    public void record(RotatedSecret secret, Output output) {
        put(secret, Map.of(), output);
    }

    /** Records a rotation of the backup key, with the ID that a current recovery kit must contain. */
    public void recordBackupKey(String keyId, Output output) {
        put(RotatedSecret.BACKUP_KEY, Map.of("key_id", keyId), output);
    }

    private void put(RotatedSecret secret, Map<String, String> details, Output output) {
        try {
            new RecordClient(client).put(PREFIX + secret.recordName(), details);
        } catch (CtlException e) {
            output.warn("the rotation of the " + secret.description() + " was not recorded in the cluster, so"
                    + " 'raftkvctl report' will not show that the recovery kit is outdated: " + e.getMessage());
        }
    }

    /** Returns the time of each secret's last recorded rotation, on the leader's clock. */
    public Map<RotatedSecret, Instant> lastRotations() {
        Map<String, ClusterRecord<Object>> records = new RecordClient(client).list(PREFIX, Object.class);
        Map<RotatedSecret, Instant> times = new EnumMap<>(RotatedSecret.class);
        for (RotatedSecret secret : RotatedSecret.values()) {
            Optional.ofNullable(records.get(secret.recordName()))
                    .ifPresent(record -> times.put(secret, Instant.ofEpochMilli(record.updatedMs())));
        }
        return times;
    }
}
