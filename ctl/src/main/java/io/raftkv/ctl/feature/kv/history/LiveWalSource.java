package io.raftkv.ctl.feature.kv.history;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.WalResponse;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupStart.Continuation;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.BackupRequestOptions;
import io.raftkv.ctl.base.client.BackupStream;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.SourceNode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.audit.AuditRow;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.FileHasher;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The live node whose log reaches back furthest.
 *
 * @param agent a client for this node only
 * @param led whether a leader can confirm that the node has all acknowledged writes
 */
record LiveWalSource(String id, AgentClient agent, LiveWalRange log, boolean led) {

    /** @throws CtlException if no node is available */
    static LiveWalSource choose(Invocation invocation, ClusterStatus status) {
        if (status.clusterId() == null || status.epoch() == null) {
            throw CtlException.failure("no node is reachable", command("raftkvctl status --context %s", status.name()));
        }
        boolean led = status.hasLeader();
        List<SourceNode> nodes = led ? SourceNode.inPreferenceOrder(status) : SourceNode.mostUpToDateFirst(status);
        Duration timeout = invocation.explicitTimeout().orElse(SourceNode.SNAPSHOT_TIMEOUT);
        Optional<LiveWalSource> best = Optional.empty();
        Optional<CtlException> lastFailure = Optional.empty();
        for (SourceNode node : nodes) {
            AgentClient agent = invocation
                    .agentOf(node.node())
                    .withHeader(AgentClient.OPERATION_HEADER, AuditRow.KEY_HISTORY_OPERATION);
            try {
                WalResponse wal = agent.withTimeout(invocation.timeout()).wal();
                if (best.isEmpty() || wal.firstIndex() < best.get().log().firstIndex()) {
                    LiveWalRange log = new LiveWalRange(status.epoch(), wal.firstIndex(), wal.sizeBytes());
                    best = Optional.of(new LiveWalSource(node.node().id(), agent.withTimeout(timeout), log, led));
                }
            } catch (CtlException e) {
                lastFailure = Optional.of(e);
            }
        }
        Optional<CtlException> cause = lastFailure;
        return best.orElseThrow(cause::orElseThrow);
    }

    /** Returns the reason that the node's log may be incomplete, if any. */
    Optional<CtlException> stalenessWarning() {
        return led
                ? Optional.empty()
                : Optional.of(new CtlException(
                        ExitCode.NO_LEADER,
                        "the cluster has no leader, so other nodes may have newer writes than " + id));
    }

    /**
     * Downloads the node's log.
     *
     * @param after the backup that the log must continue, or empty for all retained history
     * @param file the target file, which must not exist
     */
    void fetch(Optional<Continuation> after, Path file, BackupProgressListener progress) throws IOException {
        BackupRequestOptions terms = new BackupRequestOptions(!led, 0);
        try (BackupStream stream = after.isEmpty() ? agent.backupFromOldest(terms) : agent.backup(terms, after)) {
            TemporaryRestoreDirectory.requireDiskSpace(file.getParent(), 2 * stream.contentBytes());
            try (OutputStream target = Files.newOutputStream(file)) {
                stream.copyTo(target, done -> progress.progress(done, Math.max(done, stream.contentBytes())));
            }
            stream.verifyChecksum(FileHasher.sha256(new LocalDisk(), file));
        }
    }
}
