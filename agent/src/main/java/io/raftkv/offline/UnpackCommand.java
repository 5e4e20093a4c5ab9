package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupExtractor;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupKeyException;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.InsufficientSpaceException;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.backup.TargetNotCoveredException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkv-agent offline unpack}, which unpacks a backup into a new data directory. */
@Command(
        name = "unpack",
        description = {
            "Unpack a backup into a new data directory.",
            "For a backup chain, list the full backup first, then its incremental backups in order."
                    + " Every byte is verified. If an archive is corrupt, no files are left behind.",
            "An agent that starts on the new directory with raft.bootstrap: true begins a new epoch. You"
                    + " must set the directory's owner and group yourself."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:unpacked; with --dry-run: it can be unpacked",
            "4:no such archive, or the archives do not contain that index or time",
            "6:the target is not empty or has too little space, or the key is wrong",
            "11:an archive is corrupt, or does not continue the one before"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkv-agent offline unpack full.tar.gz /var/tmp/restored",
            "  raftkv-agent offline unpack --to-index 1200 full.tar.gz incr.tar.gz /var/tmp/restored"
        })
final class UnpackCommand extends OfflineSubcommand {
    private static final String RANDOM = "random";

    @ArgGroup
    private TargetOptions end;

    @Option(
            names = "--new-cluster-id",
            paramLabel = "UUID",
            description = "Assign a new cluster ID, so that the restored cluster can run alongside the"
                    + " original. Specify an ID or 'random'.")
    private String newClusterId;

    @Option(names = "--key-file", paramLabel = "FILE", description = "Key file for encrypted archives.")
    private Path keyFile;

    @Option(
            names = "--to-start-on",
            description = "Let the agent skip verifying the data again at startup. Use this only if the"
                    + " directory will be used unchanged and never copied over another data directory.")
    private boolean toStartOn;

    @Option(names = "--dry-run", description = "Verify the archives, show what would be unpacked, and write nothing.")
    private boolean dryRun;

    @Parameters(
            arity = "1..*",
            paramLabel = "ARCHIVE... TARGET_DIR",
            hideParamSyntax = true,
            description = "The archives, then the new data directory, which must be missing or empty.")
    private List<Path> paths;

    /** The options that select the restore point, which defaults to the last entry. */
    static final class TargetOptions {
        @Option(names = "--to-index", paramLabel = "N", description = "Restore the state as of entry N.")
        private Long index;

        @Option(
                names = "--to-time",
                paramLabel = "TIME",
                description = "Restore the state as of this time, for example 2026-01-09T12:30:45Z.")
        private Instant time;

        private RestoreTarget target() {
            return index != null ? new RestoreTarget.AtIndex(index) : new RestoreTarget.AtTime(time);
        }
    }

    @Override
    AgentExitCode run() throws IOException {
        if (paths.size() < 2) {
            throw new OfflineException(
                    AgentExitCode.USAGE,
                    "specify at least one archive and a target directory",
                    "unpack ARCHIVE... TARGET_DIR");
        }
        List<Path> archives = paths.subList(0, paths.size() - 1);
        Optional<UUID> clusterId = clusterId();
        StagedDirectory target = StagedDirectory.of(disk, paths.get(paths.size() - 1));
        try {
            Optional<BackupKey> key = keyFile == null ? Optional.empty() : Optional.of(BackupKey.read(keyFile));
            RestoreTarget restoreTarget = end == null ? RestoreTarget.LATEST : end.target();
            if (dryRun) {
                RestorePoint point =
                        new RestorePointSearch(disk, key).find(archives, restoreTarget, BackupProgressListener.NONE);
                UnpackReport plan = UnpackReport.of("planned", point, clusterId, target.path());
                print("Unpacking", plan, plan.lines());
                return AgentExitCode.OK;
            }
            BackupExtractor plain = new BackupExtractor(disk, key);
            BackupExtractor extractor = toStartOn ? plain.forDirectStart() : plain;
            RestorePoint[] point = new RestorePoint[1];
            target.create(part -> point[0] =
                    extractor.extract(archives, restoreTarget, part, clusterId, BackupProgressListener.NONE));
            UnpackReport done = UnpackReport.of("done", point[0], clusterId, target.path());
            print("Unpacking", done, done.lines());
            return AgentExitCode.OK;
        } catch (TargetNotCoveredException e) {
            throw new OfflineException(
                    AgentExitCode.NOT_FOUND,
                    e.getMessage(),
                    "--to-index " + e.nearestIndex() + ", the nearest one that they contain");
        } catch (BackupInvalidException e) {
            throw new OfflineException(
                    AgentExitCode.DAMAGED,
                    e.getMessage(),
                    "specify the archives in order, a full backup first; raftkvctl backup list shows the"
                            + " available backups");
        } catch (BackupKeyException e) {
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    e.getMessage(),
                    "--key-file with the key that the archive was encrypted with");
        } catch (InsufficientSpaceException e) {
            throw new OfflineException(
                    AgentExitCode.REFUSED, e.getMessage(), "free some space, or choose another directory");
        } catch (NoSuchFileException e) {
            throw new OfflineException(
                    AgentExitCode.NOT_FOUND,
                    "file " + e.getFile() + " does not exist",
                    "specify the archives first and the directory last");
        }
    }

    private Optional<UUID> clusterId() throws OfflineException {
        if (newClusterId == null || newClusterId.equals(RANDOM)) {
            return Optional.ofNullable(newClusterId).map(random -> UUID.randomUUID());
        }
        try {
            return Optional.of(UUID.fromString(newClusterId));
        } catch (IllegalArgumentException e) {
            throw new OfflineException(
                    AgentExitCode.USAGE, "'" + newClusterId + "' is not a cluster ID", "--new-cluster-id random");
        }
    }

    /**
     * The plan or result of {@code offline unpack}.
     *
     * @param action {@code planned} or {@code done}
     * @param clusterId the cluster ID of the unpacked data
     * @param formerClusterId the cluster ID in the backup
     * @param index the index of the last restored entry
     * @param stampMillis the leader's timestamp at that entry, in Unix milliseconds
     * @param keyCount the key count after that entry; like {@code stateHash}, {@code null} if no archive records it
     * @param snapshotIndex the index of the snapshot from which the log is replayed
     * @param sizeBytes an upper bound on the unpacked size
     */
    record UnpackReport(
            String action,
            String dataDir,
            String clusterId,
            String formerClusterId,
            long epoch,
            long index,
            long term,
            long stampMillis,
            Long keyCount,
            String stateHash,
            long snapshotIndex,
            long logEntries,
            List<String> archives,
            long sizeBytes,
            List<String> warnings) {
        static UnpackReport of(String action, RestorePoint point, Optional<UUID> newClusterId, Path target) {
            Optional<ArchivedStateSummary> state = point.state();
            return new UnpackReport(
                    action,
                    target.toString(),
                    newClusterId.orElse(point.clusterId()).toString(),
                    point.clusterId().toString(),
                    point.archives().get(point.archives().size() - 1).epoch(),
                    point.last().index(),
                    point.last().term(),
                    point.stampMillis(),
                    state.map(ArchivedStateSummary::keyCount).orElse(null),
                    state.map(ArchivedStateSummary::stateHash).orElse(null),
                    point.snapshot().index(),
                    point.logEntries(),
                    point.archives().stream()
                            .map(archive -> archive.archive().toString())
                            .toList(),
                    point.sizeBytes(),
                    point.warnings());
        }

        TextOutputBuilder lines() {
            TextOutputBuilder textOutputBuilder = new TextOutputBuilder()
                    .field(action.equals("done") ? "unpacked" : "would unpack", dataDir)
                    .field("up to", "index " + index + ", term " + term + ", " + TextOutputBuilder.time(stampMillis))
                    .field("from", "snapshot " + snapshotIndex + ", then " + logEntries + " log entries")
                    .field(
                            "cluster",
                            clusterId + (clusterId.equals(formerClusterId) ? "" : " (was " + formerClusterId + ")"))
                    .field("keys", keyCount)
                    .field("state hash", stateHash);
            archives.forEach(archive -> textOutputBuilder.field("archive", archive));
            warnings.forEach(warning -> textOutputBuilder.field("warning", warning));
            return textOutputBuilder;
        }
    }
}
