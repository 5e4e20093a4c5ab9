package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.bootstrap.ForcedRecovery;
import io.raftkv.node.bootstrap.RecoveryRollback;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.bootstrap.StoredIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code raftkv-agent offline recover}, which recovers a cluster from one member after permanent quorum
 * loss.
 */
@Command(
        name = "recover",
        description = {
            "Recover a cluster from this member after quorum is permanently lost.",
            "The member keeps all of its data and becomes the only voter of a new epoch. Data that only"
                    + " the other members had is lost.",
            "Choose the member with the newest data (highest last term, then highest index; see"
                    + " inspect). First make sure that the other members cannot restart automatically."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkv-agent offline recover --dry-run /var/lib/raftkv",
            "  raftkv-agent offline recover --accept-data-loss \"$CLUSTER_ID\" /var/lib/raftkv"
        })
final class RecoverCommand extends OfflineSubcommand {
    @Option(
            names = "--accept-data-loss",
            paramLabel = "CLUSTER_ID",
            description = "Confirm that this cluster may lose the data that only other members had.")
    private String accepted;

    @Option(
            names = "--abandon-epoch",
            paramLabel = "EPOCH",
            description = "Recover although this higher epoch has superseded the member. Stop that epoch's nodes first;"
                    + " its writes are lost.")
    private long abandonedEpoch;

    @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
    private boolean dryRun;

    @Option(
            names = "--take-back",
            description = "Undo a recovery instead. Possible until the agent is started on this directory.")
    private boolean takeBack;

    @Parameters(
            paramLabel = "DATA_DIR",
            description = "Data directory of the surviving member; its agent must be stopped.")
    private Path directory;

    @Override
    AgentExitCode run() throws IOException {
        try (LockedDataDirectory stopped = dryRun
                ? LockedDataDirectory.openForReading(disk, directory)
                : LockedDataDirectory.openForWriting(disk, directory)) {
            return takeBack
                    ? takeBack(RecoveryRollback.of(disk, stopped.path()))
                    : recover(ForcedRecovery.of(disk, stopped.path(), abandonedEpoch, Instant.now()));
        } catch (StartRefusedException e) {
            throw new OfflineException(AgentExitCode.REFUSED, e.reason(), e.remedy());
        }
    }

    private AgentExitCode recover(ForcedRecovery recovery) throws IOException {
        ReplayedMemberRecords records = ReplayedMemberRecords.of(disk, recovery.report());
        RecoveryReport plan = RecoveryReport.of(recovery, records, null);
        if (dryRun || recovery.newEpoch().isEmpty()) {
            print("Recovery", plan, plan.lines());
            return AgentExitCode.OK;
        }
        requireConfirmation(plan);
        RecoveryReport done = RecoveryReport.of(recovery, records, recovery.execute());
        print("Recovery", done, done.lines());
        printError("Done. Start the agent on this directory. The other members are fenced: set their data"
                + " directories aside (rename them) before you start them again, and they join as new members.");
        return AgentExitCode.OK;
    }

    private AgentExitCode takeBack(RecoveryRollback rollback) throws IOException {
        RollbackReport report = RollbackReport.of(rollback, dryRun);
        if (!dryRun && !rollback.isDone()) {
            rollback.execute();
        }
        print("Reversal", report, report.lines());
        return AgentExitCode.OK;
    }

    private void requireConfirmation(RecoveryReport plan) throws OfflineException {
        if (plan.clusterId().equals(accepted)) {
            return;
        }
        String expectedOption = "--accept-data-loss=" + plan.clusterId();
        explain(plan.lines());
        if (accepted == null) {
            throw new OfflineException(
                    AgentExitCode.CONFIRMATION_NEEDED,
                    "nothing was changed: recovery discards the data that only other members have",
                    expectedOption);
        }
        throw new OfflineException(
                AgentExitCode.REFUSED,
                "nothing was changed: this is cluster " + plan.clusterId() + ", not " + accepted,
                expectedOption);
    }

    /**
     * The plan or result of {@code offline recover}.
     *
     * @param action {@code planned}, {@code done} or {@code nothing to do}
     * @param uncertain the first entry not known to be committed; the recovery commits it and all later entries
     * @param kept the directory with the replaced files, or {@code null} before the recovery
     */
    record RecoveryReport(
            String action,
            String dataDir,
            String nodeId,
            String clusterId,
            long epoch,
            Long newEpoch,
            long index,
            long term,
            String lastStamp,
            Long keyCount,
            Long revision,
            Long uncertain,
            List<InspectedMember> abandoned,
            String kept) {
        /** @param kept the directory with the replaced files, or {@code null} before the recovery */
        static RecoveryReport of(ForcedRecovery recovery, ReplayedMemberRecords records, Path kept) {
            DataDirectoryReport reading = recovery.report();
            StoredIdentity identity = reading.identity().orElseThrow();
            long committed = RecoverableRange.of(reading).knownCommitted();
            long last = recovery.lastPosition().index();
            return new RecoveryReport(
                    recovery.newEpoch().isEmpty() ? "nothing to do" : kept == null ? "planned" : "done",
                    reading.path().toString(),
                    identity.nodeId(),
                    identity.clusterId().toString(),
                    identity.epoch(),
                    recovery.newEpoch().orElse(null),
                    last,
                    recovery.lastPosition().term(),
                    reading.log()
                            .map(log -> TextOutputBuilder.time(log.lastStampMillis()))
                            .orElse(null),
                    records.state().map(state -> state.keyCount()).orElse(null),
                    records.state().map(state -> state.revision()).orElse(null),
                    committed < last ? committed + 1 : null,
                    OfflineNodeReport.members(reading, records).stream()
                            .filter(member -> !member.self())
                            .toList(),
                    Objects.toString(kept, null));
        }

        TextOutputBuilder lines() {
            if (newEpoch == null) {
                return new TextOutputBuilder()
                        .line(nodeId + " is already the only voter of cluster " + clusterId + " epoch " + epoch
                                + ": nothing to do, start the agent");
            }
            TextOutputBuilder textOutputBuilder = new TextOutputBuilder()
                    .field("recover", nodeId + " of cluster " + clusterId)
                    .field("data dir", dataDir)
                    .field(
                            "position",
                            "index " + index + ", term " + term + (lastStamp == null ? "" : ", " + lastStamp))
                    .field("state", keyCount == null ? null : keyCount + " keys, revision " + revision)
                    .field("epoch", epoch + " -> " + newEpoch + ", " + nodeId + " the only voter")
                    .field(
                            "uncertain",
                            uncertain == null
                                    ? null
                                    : "entries " + uncertain + " to " + index
                                            + " may never have been acknowledged; they are kept and become committed")
                    .field("lost", "everything that other members acknowledged after index " + index)
                    .field("kept", kept)
                    .table(
                            List.of("ABANDONED", "ADDRESS", "SUFFRAGE"),
                            abandoned.stream()
                                    .map(member -> List.of(member.name(), member.address(), member.suffrage()))
                                    .toList());
            return textOutputBuilder;
        }
    }

    /**
     * The plan or result of {@code offline recover --take-back}.
     *
     * @param action {@code planned}, {@code done} or {@code nothing to do}
     * @param epoch the member's epoch after the rollback
     */
    record RollbackReport(String action, String nodeId, String clusterId, long epoch) {
        static RollbackReport of(RecoveryRollback rollback, boolean dryRun) {
            StoredIdentity before = rollback.previousIdentity();
            String action = rollback.isDone() ? "nothing to do" : dryRun ? "planned" : "done";
            return new RollbackReport(
                    action, before.nodeId(), before.clusterId().toString(), before.epoch());
        }

        TextOutputBuilder lines() {
            return new TextOutputBuilder()
                    .line(action + ": " + nodeId + " is a member of cluster " + clusterId + " epoch " + epoch
                            + ", as it was before the recovery");
        }
    }
}
