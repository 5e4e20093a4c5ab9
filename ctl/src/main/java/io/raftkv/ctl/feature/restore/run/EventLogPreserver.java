package io.raftkv.ctl.feature.restore.run;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.event.EventRecords;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.UnpackedDirectory;
import io.raftkv.ctl.service.history.ClusterEventLog;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * Preserves a running cluster's event log across a restore, which would otherwise erase the record of its own cause. The
 * bootstrap node imports the records from a file, so the restored state still matches the backup's hash.
 *
 * @param clusterId the cluster's ID after the restore
 */
record EventLogPreserver(Invocation invocation, NodeGroup nodes, String clusterId) {
    /** Only warns on failure, because the record must not prevent a restore. */
    void writeTo(Path unpacked) {
        List<EventRecord> records = ClusterEventLog.merge(Parallel.map(nodes.all(), this::fetch)).records().stream()
                .filter(record -> record.clusterId().toString().equals(clusterId))
                .toList();
        if (records.isEmpty()) {
            return;
        }
        try {
            new UnpackedDirectory(invocation, nodes, unpacked)
                    .writeJson(EventRecords.PRESERVED_FILE, new EventRecords(records));
        } catch (CtlException e) {
            invocation.warn("the timeline will lack the events after the restore point: " + e.getMessage());
        }
    }

    private ClusterEventLog fetch(ManagedNode node) {
        AgentClient agent = invocation.client().at(node.http());
        try {
            // Reading the audit log makes the node record a burst of changes that has only just ended.
            agent.audit(Instant.EPOCH, null, 1);
        } catch (CtlException e) {
            boolean auditDisabled =
                    e instanceof AgentException refusal && refusal.errorCode() == ErrorCode.UNKNOWN_PATH;
            if (!auditDisabled) {
                return ClusterEventLog.EMPTY;
            }
        }
        return ClusterEventLog.read(agent, Instant.EPOCH);
    }
}
